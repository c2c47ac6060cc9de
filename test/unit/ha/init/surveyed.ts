import type { SiteHost } from "../../../../ha/init/site";
import type { SurveyedHost } from "../../../../ha/init/survey";
import { exampleHostKey } from "../../spec/exampleKeys";

/** A host of a site as if it had answered, with 8 CPUs and 16 GiB. */
export function surveyed(source: SiteHost, i: number): SurveyedHost {
  const address = source.address ?? `192.168.10.${101 + i}`;
  const { port = 22, user = "root" } = source.ssh;
  return {
    source,
    address,
    ssh: { address: source.ssh.address, port, user, hostKey: exampleHostKey(`init ${i}`) },
    facts: {
      hostname: `host${i}`,
      architecture: "amd64",
      cpus: 8,
      memoryGiB: 16,
      networks: [{ device: "eth0", address, cidr: `${address}/24` }],
      defaultDevice: "eth0",
    },
  };
}
