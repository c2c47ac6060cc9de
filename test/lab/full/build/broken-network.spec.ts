import { strict as assert } from "node:assert";
import { assertChecksPassed } from "../../support/checks";
import { COMPACT, withNewHosts } from "../../support/cluster";
import { failingUp, runOn, up } from "../../support/lab";
import { eventually } from "../../support/timeouts";

const CTR = "ctr -n k8s.io images";

describe("a pod network that does not start on one node", () => {
  withNewHosts(COMPACT);

  it("is named by `up` with the words of its pod, and no service is blamed", async () => {
    // As if the registry were out of reach: m2 has the network's image under another name only.
    const hide = `image=$(${CTR} list -q | grep /kube-router:) && ${CTR} tag $image hidden-$image && ${CTR} remove $image`;
    const staged = () => runOn("m2", `test -e /var/log/ha-kubernetes/apply.log && ${hide}`);
    const [errors] = await Promise.all([failingUp(), eventually(300, staged)]);
    assert.match(
      errors,
      /the pod network \(kube-router\) .* on m2: pod kube-router-\S+ .*(ImagePull|ErrImage)/,
    );
    assert.doesNotMatch(errors, /metrics-server/);
  });

  it("comes up with the next `up` after the repair", async () => {
    await runOn("m2", `image=$(${CTR} list -q | grep ^hidden-) && ${CTR} tag $image \${image#hidden-}`);
    assertChecksPassed(await up());
  });
});
