import { strict as assert } from "node:assert";
import { artifactManifest } from "../../../components/spec/artifacts";
import { parseCluster } from "../../../components/spec/parse";
import { builtWith } from "../../../components/spec/record/builtWith";
import { goodConfig, problemsOf, refusedKeys, warningsOf, withHost, type RawConfig } from "./configs";

const withAddresses = (...addresses: unknown[]): RawConfig => goodConfig({ metallb: { addresses } });

const FREE = "192.168.10.240-192.168.10.249";

describe("section metallb", () => {
  it("takes addresses, ranges and networks, also right beside those in use", () => {
    const config = withAddresses("192.168.10.99", "192.168.10.240 - 192.168.10.247", "192.168.10.248/29");
    assert.deepEqual(warningsOf(config), warningsOf(goodConfig()));
  });

  for (const [item, problem] of [
    ["192.168.10.249-192.168.10.240", /ends before it begins.*write 192.168.10.240-192.168.10.249/],
    ["192.168.10.240-192.168.100.249", /has 23050 addresses/],
    ["172.16.0.0/19", /has 8192 addresses/],
    ["192.168.10.240-249", /is no address/],
    ["192.168.10.240-192.168.10.241-192.168.10.242", /is no address/],
    ["192.168.10.240/33", /is no address/],
    ["fd00::10-fd00::20", /not IPv4/],
    ["192.168.10.244/29", /would begin at 192.168.10.240/],
    ["192.168.10.255", /no address that Services get/],
    ["224.0.0.0/28", /multicast/],
    ["192.168.10.90-192.168.10.100", /overlaps the API endpoint 192.168.10.100/],
    ["192.168.10.111", /overlaps .*worker-1/],
    ["192.168.10.0/24", /overlaps the API endpoint .* more in use/],
    ["10.243.255.250-10.244.0.0", /overlaps network.podCidr/],
    ["10.100.0.0/28", /overlaps network.serviceCidr/],
  ] as const)
    it(`refuses ${item}`, () => {
      assert.deepEqual(refusedKeys(withAddresses(item)), ["metallb.addresses[0]"]);
      assert.match(problemsOf(withAddresses(item)).join(), problem);
    });

  it("refuses an empty list", () => {
    assert.deepEqual(refusedKeys(withAddresses()), ["metallb.addresses"]);
  });

  it("refuses an address that is listed twice, also after an item that is wrong", () => {
    const config = withAddresses("x", FREE, "192.168.10.248/30");
    assert.deepEqual(refusedKeys(config), ["metallb.addresses[0]", "metallb.addresses[2]"]);
  });

  it("refuses a BGP peer's address, and the mode ipvs", () => {
    const network = { proxyMode: "ipvs", bgp: { peers: [{ address: "192.168.10.241", asn: 65000 }] } };
    assert.deepEqual(refusedKeys({ ...withAddresses(FREE), network }), [
      "metallb.addresses[0]",
      "network.proxyMode",
    ]);
  });

  it("warns of workers in another subnet, until they are excluded as the warning says", () => {
    const warned = (config: RawConfig): string => warningsOf(config).join();
    assert.match(warned(withAddresses("192.168.20.5")), /outside the \/24 of every worker/);
    const far = withHost("worker-2", { address: "192.168.20.7" }, withAddresses(FREE));
    const [, label = ""] = /the worker worker-2.*the label ([\w./-]+)/.exec(warned(far)) ?? [];
    assert.doesNotMatch(warned(withHost("worker-2", { labels: { [label]: "" } }, far)), /metallb/);
  });

  it("keeps the version of a running cluster, in both images, which only workers fetch", () => {
    const before = builtWith(parseCluster({ ...withAddresses(FREE), versions: { metallb: "0.16.1" } }));
    const { images } = artifactManifest(parseCluster(withAddresses(FREE), { builtWith: before }));
    assert.deepEqual(
      images.worker.filter((image) => image.includes("metallb")),
      ["quay.io/metallb/controller:v0.16.1", "quay.io/metallb/speaker:v0.16.1"],
    );
    assert.doesNotMatch(images.master.join(), /metallb/);
  });
});
