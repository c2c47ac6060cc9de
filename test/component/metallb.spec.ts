import assert from "node:assert/strict";
import { parse } from "yaml";
import { checkParameters } from "../../components/resources/checks/parameters";
import { hostCheckCommand } from "../../components/resources/hostCheck/checkScript";
import { FAR_STORE } from "../unit/spec/configs";
import type { Run } from "./support/engine";
import { broken } from "./support/policies";
import { build, example } from "./support/stacks";
import { reveal } from "./support/wire";

const cluster = example("small", (config) =>
  Object.assign(config, {
    metallb: { addresses: ["192.168.10.50", "192.168.10.240/29"] },
    backup: { s3: FAR_STORE.s3 },
    network: { cni: "none", proxyMode: "none" },
  }),
);

describe("a cluster with MetalLB and without kube-proxy", () => {
  let run: Run;
  before(async () => {
    run = await build(cluster, { secrets: { etcdAccessKey: "a", etcdSecretKey: "b" } });
  });
  const files = (name: string): Record<string, string> =>
    reveal(run.named(name, "kubernetes:core/v1:ConfigMap").inputs["data"]!) as Record<string, string>;

  it("gives MetalLB the addresses in a form that it reads", () => {
    const pool = run.named("dev-metallb", "kubernetes:metallb.io/v1beta1:IPAddressPool");
    assert.deepEqual((reveal(pool.inputs["spec"]!) as { addresses: string[] }).addresses, [
      "192.168.10.50-192.168.10.50",
      "192.168.10.240-192.168.10.247",
    ]);
  });

  it("passes the policy pack", () => {
    assert.deepEqual(broken(run, "dev-metallb"), []);
  });

  it("scrapes MetalLB by HTTPS and alerts on it, but does not scrape kube-proxy", () => {
    const { scrape_configs: jobs } = parse(files("dev-monitoring-prometheus")["prometheus.yml"]!) as {
      scrape_configs: { job_name: string; scheme?: string }[];
    };
    assert.deepEqual(
      jobs
        .filter((job) => /metallb|kube-proxy/.test(job.job_name))
        .map((job) => `${job.scheme} ${job.job_name}`),
      ["https metallb-controller", "https metallb-speaker"],
    );
    assert.ok("metallb.yaml" in files("dev-monitoring-prometheus-rules"));
  });

  it("leaves MetalLB's namespace out of the backups of workloads", () => {
    assert.match(JSON.stringify(run.of("kubernetes:velero.io/v1:Schedule")), /metallb-system/);
  });

  it("checks MetalLB's pods, and that its ports are free on new workers", () => {
    assert.match(checkParameters(cluster)["namespaces"]!, /metallb-system/);
    assert.match(hostCheckCommand(cluster, cluster.hosts.workers[0]!).command, /7946/);
    assert.doesNotMatch(hostCheckCommand(cluster, cluster.hosts.masters[0]!).command, /7946/);
  });
});
