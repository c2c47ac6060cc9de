import assert from "node:assert/strict";
import { builtWith, parseCluster, readRecord } from "../../../components/spec";
import { versionsInUse, versionWarnings, type VersionsInUse } from "../../../components/spec/advisories";
import { advisoryFindings } from "../../../ha/health/advisories";
import { goodConfig } from "./configs";

const DAY = "2026-12-29";

const warnings = (versions: VersionsInUse, day = DAY): string =>
  versionWarnings(versions, new Date(`${day}T12:00:00Z`))
    .map(({ path, value, message, cure }) => `${path} ${value} ${message}. ${cure}`)
    .join("\n");

const recordOf = (keys: Record<string, unknown>) => builtWith(parseCluster(goodConfig(keys)));

describe("warnings about versions", () => {
  const warned: [VersionsInUse, RegExp][] = [
    [{ kubeRouter: "2.1.0" }, /^versions.kubeRouter 2.1.0 .*iptables.*GHSA-v5mh.*end of life.*"2.11.1".*$/],
    [{ kubeRouter: "2.8.1" }, /^versions.kubeRouter 2.8.1 is past its end of life.*"2.11.1"/],
    [{ containerd: "2.3.4" }, /CVE-2026-53495.*CVE-2026-95839.*"2.3.9"/],
    [{ containerd: "2.4.1" }, /faults: CVE-2026-95839.*"2.4.2"/],
    [{ etcd: "3.6.9" }, /CVE-2026-73500.*"3.6.14"/],
    [{ etcd: "3.7.0" }, /CVE-2026-73500.*"3.7.1"/],
    [{ calico: "3.31.7" }, /end of life.*a later minor version/],
    [{ localPathProvisioner: "0.0.30" }, /CVE-2025-62878; CVE-2026-44543.*"0.0.37"/],
    [{ victoriaLogs: "1.52.1" }, /customers.*"1.53.0"/],
  ];
  for (const [versions, expected] of warned)
    it(`name what is wrong with ${JSON.stringify(versions)}, and where to go`, () => {
      assert.match(warnings(versions), expected);
    });

  it("spare releases with the fix, and later minor versions", () => {
    const fixed = { containerd: "2.3.10", etcd: "3.7.1", kubeRouter: "2.12.0", victoriaLogs: "1.52.0" };
    assert.equal(warnings({ ...fixed, runc: "1.5.0" }), "");
  });

  it("begin on the day after the end of life", () => {
    assert.equal(warnings({ kubernetes: "1.35.8" }, "2027-02-28"), "");
    assert.match(warnings({ kubernetes: "1.35.8" }, "2027-03-01"), /^kubernetesVersion .*on 2027-02-28/);
  });

  it("advise no version whose life has ended too", () => {
    assert.match(warnings({ containerd: "2.3.4" }, "2030-01-01"), /write a later minor version/);
  });

  it("are only about the pod network and the add-ons that the cluster runs", () => {
    const versions = { kubeRouter: "2.1.0", calico: "3.31.7", alertmanager: "0.28.1" };
    const about = (keys: object) => warnings(versionsInUse(readRecord(recordOf({ versions, ...keys }))));
    assert.doesNotMatch(
      about({ network: { cni: "none" }, monitoring: { enabled: false } }),
      /kubeR|calico|alertm/,
    );
    assert.match(
      about({ network: { cni: "kube-router" }, monitoring: { enabled: true } }),
      /kubeRouter[^]*alertm/,
    );
  });
});

describe("the finding advisories of ha health", () => {
  const artifacts = { checksums: { "containerd@2.3.9": "5".repeat(64) } };
  const verdicts = (kubeRouter: string) =>
    advisoryFindings(
      recordOf({ artifacts, network: { cni: "kube-router" }, versions: { containerd: "2.3.9", kubeRouter } }),
      new Date(DAY),
    ).map(({ verdict }) => verdict);

  it("is a warning for each affected program, and never a failure", () => {
    assert.deepEqual(verdicts("2.1.0"), ["warn"]);
  });

  it("is fine with the other pins of a new cluster", () => assert.deepEqual(verdicts("2.11.1"), ["ok"]));

  it("is left out without a record", () => assert.deepEqual(advisoryFindings(undefined, new Date(DAY)), []));
});
