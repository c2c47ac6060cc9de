import { withSampleCluster } from "../../support/clients";
import { EXTERNAL } from "../../support/cluster";
import { assertRenewsInTime } from "../../support/renewal";

describe("kubeadm's certificates, with external etcd", () => {
  withSampleCluster(EXTERNAL);

  it(
    "are renewed by `up` before they end, on one master after the other, and no request fails",
    assertRenewsInTime,
  );
});
