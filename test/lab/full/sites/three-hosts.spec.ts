import { assertChecksPassed } from "../../support/checks";
import { COMPACT, MASTERS, removeAll, withNewHosts } from "../../support/cluster";
import { assertNothingBroken } from "../../support/ha";
import { assertUpChangesNothing, runOn, up } from "../../support/lab";
import { useSite } from "../../support/siteConfig";

const ADD_USER = `set -e; useradd --badname -m -s /bin/bash jane.doe
  install -d -o jane.doe -m 0700 /home/jane.doe/.ssh
  install -o jane.doe -m 0600 /root/.ssh/authorized_keys /home/jane.doe/.ssh
  echo 'jane.doe ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/jane`;

describe("the site three-hosts.yaml", () => {
  withNewHosts(COMPACT);
  after(removeAll);

  it("is built from its file", async () => {
    await Promise.all(MASTERS.map((host) => runOn(host, ADD_USER)));
    await useSite("three-hosts.yaml");
    assertChecksPassed(await up());
  });

  it("is not changed by a further `up`", () => assertUpChangesNothing());

  it("has nothing broken, according to `ha health`", () => assertNothingBroken());
});
