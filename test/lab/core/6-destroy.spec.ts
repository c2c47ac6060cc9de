import { destroyAndCheck } from "../support/destroy";

describe("destroy of the cluster with external etcd", () => {
  it("leaves the hosts like new", () => destroyAndCheck());
});
