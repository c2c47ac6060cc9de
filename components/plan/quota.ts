import { GIB } from "../spec/profiles";
import { QUOTA_WARNING_PERCENT } from "../spec/etcd";

/** Why etcd can't get a lower quota: the first member that is above it would stop the writes of all. */
export function quotaRefusals(quotaGiB: number, databaseBytes: number): string[] {
  const percent = Math.floor((100 * databaseBytes) / (quotaGiB * GIB));
  return percent < QUOTA_WARNING_PERCENT
    ? []
    : [
        `etcd's database would fill ${percent} % of a quota of ${quotaGiB} GiB, and at 100 % nothing can be written. ` +
          "Safe path: ha etcd defrag, then pulumi up again; if it is still too large, write the earlier etcd.quotaGiB",
      ];
}
