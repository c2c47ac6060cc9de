import { strict as assert } from "node:assert";
import { join } from "node:path";
import { parse } from "yaml";
import type { Config } from "../../../../lab/stackConfig";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, removeAll, withNewHosts } from "../../support/cluster";
import { assertNothingBroken, ha } from "../../support/ha";
import { lab, up } from "../../support/lab";
import { useConfig } from "../../support/siteConfig";

describe("the config that `ha init` writes for three hosts", () => {
  withNewHosts(COMPACT);
  after(removeAll);

  it("builds a cluster", async () => {
    const addresses = [101, 102, 103].map((last) => `192.168.10.${last}`);
    const key = join(lab.dir, "ssh", "id_ed25519");
    const { code, stdout, output } = await ha(
      ...["init", "--dry-run", "--yes", "--identity", key, "--vip", "192.168.10.100", ...addresses],
    );
    assert.equal(code, 0, output);
    const written = parse(stdout) as { config: Record<string, Config> };
    const config = written.config["ha-kubernetes:cluster"]!;
    // The lab has Calico's images only if they are brought to it; build/calico.spec.ts builds that.
    await useConfig({ ...config, network: { ...(config["network"] as object), cni: "kube-router" } });
    assertChecksPassed(await up());
  });

  it("has nothing broken, according to `ha health`", () => assertNothingBroken());
});
