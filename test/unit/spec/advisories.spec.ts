import assert from "node:assert/strict";
import { findingsTable, verdictOf } from "../../../components/resources/checks/findings";
import { builtWith, parseCluster, readRecord } from "../../../components/spec";
import {
  versionsInUse,
  versionWarnings,
  warningsByProgram,
  type VersionsInUse,
} from "../../../components/spec/advisories";
import { ADVISED_CALICO } from "../../../components/spec/programVersions";
import { DEFAULT_KUBERNETES_VERSION } from "../../../components/spec/versions";
import { advisoryFindings } from "../../../ha/health/advisories";
import { goodConfig } from "./configs";

const DAY = "2026-12-29";

const warnings = (versions: VersionsInUse, day = DAY): string =>
  warningsByProgram(versions, new Date(`${day}T12:00:00Z`))
    .map(({ path, value, message, cure }) => `${path} ${value} ${message}. ${cure}`)
    .join("\n");

const recordOf = (keys: Record<string, unknown>) => builtWith(parseCluster(goodConfig(keys)));

describe("warnings about versions", () => {
  const warned: [VersionsInUse, RegExp][] = [
    [{ kubeRouter: "2.1.0" }, /^versions.kubeRouter 2.1.0 .*iptables.*GHSA-v5mh.*end of life.*"2.11.1".*$/],
    [{ kubeRouter: "2.8.1" }, /^versions.kubeRouter 2.8.1 is past its end of life.*"2.11.1"/],
    [{ containerd: "2.3.4" }, /CVE-2026-53495.*CVE-2026-95839.*"2.3.9"/],
    [{ containerd: "2.4.1" }, /faults: CVE-2026-95839.*"2.4.2"/],
    [{ runc: "1.4.3" }, /faults: CVE-2026-135844.*"1.5.4".*runc@1.5.4/],
    [{ etcd: "3.6.9" }, /CVE-2026-73500.*"3.6.18".*"3.6.17" has fewer fixes/],
    [{ etcd: "3.6.14" }, /snapshot.*defragmentation.*etcd@3.6.18/],
    [{ etcd: "3.6.17" }, /faults: [^;]*defragmentation. write.*pulumi up: docs/],
    [{ runc: "1.5.1" }, /kernels.*"1.5.3" has fewer fixes/],
    [{ runc: "1.5.3" }, /faults: CVE-2026-135844. write/],
    [{ kubernetes: "1.36.4" }, /"1.36.7".*kubeadm@1.36.7, kubelet@1.36.7, kubectl@1.36.7/],
    [{ calico: "3.32.1" }, /Felix.*"3.32.2".*ha charts tigera-operator@3.32.2/],
    [{ etcd: "3.7.0" }, /CVE-2026-73500.*"3.7.1"/],
    [{ calico: "3.31.7" }, /end of life.*"3.32.1"/],
    [{ kubernetes: "1.35.8" }, /^kubernetesVersion 1.35.8 .*CVE-2026-26018.*CoreDNS.*"1.36.4"/],
    [{ localPathProvisioner: "0.0.30" }, /CVE-2025-62878; CVE-2026-44543.*"0.0.37"/],
    [{ victoriaLogs: "1.52.1" }, /customers.*"1.53.0"/],
  ];
  for (const [versions, expected] of warned)
    it(`name what is wrong with ${JSON.stringify(versions)}, and where to go`, () => {
      assert.match(warnings(versions), expected);
    });

  it("spare releases with the fix, and later minor versions", () => {
    const fixed = { containerd: "2.3.10", etcd: "3.7.1", kubeRouter: "2.12.0", victoriaLogs: "1.52.0" };
    assert.equal(warnings({ ...fixed, runc: "1.7.0" }), "");
  });

  it("begin on the day after the end of life", () => {
    assert.equal(warnings({ kubernetes: "1.36.7" }, "2027-06-28"), "");
    assert.match(warnings({ kubernetes: "1.36.7" }, "2027-06-29"), /^kubernetesVersion .*on 2027-06-28/);
  });

  for (const [program, version] of [
    ["containerd", "2.3.4"],
    ["containerd", "2.3.7"],
    ["containerd", "2.4.1"],
    ["etcd", "3.6.9"],
    ["etcd", "3.7.0"],
    ["runc", "1.4.2"],
  ] as const)
    it(`advise a config that is accepted and ends the warning: ${program} ${version}`, () => {
      const advice = warnings({ [program]: version });
      const [, target] = /write "(.*?)"/.exec(advice) ?? [];
      const [key] = /\S+@[\d.]*\d/.exec(advice) ?? [];
      const config = { versions: { [program]: target } };
      const artifacts = key === undefined ? {} : { checksums: { [key]: "5".repeat(64) } };
      assert.equal(warnings({ [program]: target }), "");
      recordOf({ ...config, artifacts });
      if (key !== undefined) assert.throws(() => recordOf(config), new RegExp(`${key}.*https://`));
    });

  it("offer the pinned version too, if the one with all fixes needs a checksum", () => {
    assert.match(warnings({ containerd: "2.3.4" }), /"2.3.9".*"2.3.7"/);
    assert.doesNotMatch(warnings({ containerd: "2.3.8" }), /"2.3.7"/);
  });

  it("take one line together, unless one edit helps or the life has ended", () => {
    const about = (versions: VersionsInUse, day = DAY) =>
      versionWarnings(versions, new Date(day)).map(({ path, value }) => `${path} ${value}`);
    assert.deepEqual(about({ containerd: "2.3.7", runc: "1.4.3", kubernetes: "1.35.8" }), [
      "kubernetesVersion 1.35.8",
      "versions containerd 2.3.7, runc 1.4.3",
    ]);
    assert.deepEqual(about({ containerd: "2.3.4" }), ["versions.containerd 2.3.4"]);
    assert.deepEqual(about({ containerd: "2.3.7" }, "2030-01-01"), ["versions.containerd 2.3.7"]);
  });

  it("take one line for a new cluster, which offers the versions that need no checksum", () => {
    const lines = (versions: object, architecture = "amd64") => {
      const record = recordOf({ architecture, versions: { calico: ADVISED_CALICO, ...versions } });
      return versionWarnings(versionsInUse(readRecord(record)), new Date(DAY))
        .map(({ cure }) => cure)
        .join("\n");
    };
    assert.match(lines({}), /^versions.etcd "3.6.17", versions.runc "1.5.3" .*$/);
    for (const architecture of ["amd64", "arm64"])
      assert.match(lines({ etcd: "3.6.17", runc: "1.5.3" }, architecture), /^see docs\S+$/);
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
  const findings = (keys: Record<string, unknown>, day = DAY) =>
    advisoryFindings(recordOf(keys), new Date(day));
  const verdict = (keys: Record<string, unknown>, day = DAY) => verdictOf(findings(keys, day));
  const kubeRouter = { network: { cni: "kube-router" } };

  it("is a warning for a version that lacks a fix of the pinned one, and never a failure", () => {
    assert.equal(verdict({ ...kubeRouter, versions: { kubeRouter: "2.1.0" } }), "warn");
    assert.equal(verdict({ ...kubeRouter, versions: { containerd: "2.3.4" } }), "warn");
  });

  for (const kubernetesVersion of ["1.35.8", DEFAULT_KUBERNETES_VERSION])
    it(`is fine for a new cluster with Kubernetes ${kubernetesVersion} and either pod network`, () => {
      assert.equal(verdict({ kubernetesVersion, ...kubeRouter }), "ok");
      assert.equal(verdict({ kubernetesVersion, versions: { calico: ADVISED_CALICO } }), "ok");
    });

  it("still shows the faults of a pinned version, and the way to their fix", () => {
    assert.match(
      findingsTable(findings(kubeRouter), 999),
      /^OK .*containerd 2.3.7, runc 1.4.3.*\n *-> .*versions.md#faults.*\n$/,
    );
  });

  it("is a warning for a pinned version that is past its end of life", () => {
    assert.equal(verdict({ ...kubeRouter, kubernetesVersion: "1.35.8" }, "2027-03-01"), "warn");
  });

  it("is left out without a record", () => assert.deepEqual(advisoryFindings(undefined, new Date(DAY)), []));
});
