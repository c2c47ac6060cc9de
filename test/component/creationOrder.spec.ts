import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { Pki, Workers } from "../../components";
import { record, type Run } from "./support/engine";
import { build, example, exampleRun, smallWith } from "./support/stacks";

/** Names of the phases that a phase waits for, on its own host and on others. */
function phasesBefore(run: Run, name: string): string[] {
  const phases = new Set(run.of("command:remote:Command").map((phase) => phase.name));
  return [...new Set(run.waitsFor(run.named(name)).filter((other) => phases.has(other)))].sort();
}

const all = (prefix: string, hosts: string[], phase: string) =>
  hosts.map((host) => `${prefix}-${host}-${phase}`);

describe("order of a cluster with external etcd", () => {
  const first = "dev-master-master-1-apply";
  const base = [
    ...all("dev-etcd", ["etcd-1", "etcd-2", "etcd-3"], "apply"),
    ...all("dev-lb", ["lb-1", "lb-2"], "stage"),
  ];

  it("stages hosts of all roles at once, after the copy of their script", async () => {
    const run = await exampleRun("small");
    for (const { name } of run.of("command:remote:Command")) {
      if (!name.endsWith("-stage")) continue;
      assert.deepEqual(phasesBefore(run, name), [], name);
      assert.ok(run.waitsFor(run.named(name)).includes(name.replace(/stage$/, "script")), name);
    }
  });

  it("changes the members of etcd one after the other, after all have started, as none can serve alone", async () => {
    const run = await exampleRun("small");
    const hosts = ["etcd-1", "etcd-2", "etcd-3"];
    hosts.forEach((host, i) => {
      const before = hosts.slice(Math.max(0, i - 1), i).map((other) => `dev-etcd-${other}-apply`);
      assert.deepEqual(
        phasesBefore(run, `dev-etcd-${host}-apply`),
        [...all("dev-etcd", hosts, "stage"), ...before].sort(),
      );
    });
  });

  it("builds the control plane after etcd and the load balancers", async () => {
    const run = await exampleRun("small");
    assert.deepEqual(phasesBefore(run, first), [...base, "dev-master-master-1-stage"].sort());
  });

  it("changes load balancers after the masters, then restarts what has changed, and then removes hosts", async () => {
    const run = await exampleRun("small");
    const masters = all("dev-master", ["master-1", "master-2", "master-3"], "apply");
    const balancers = all("dev-lb", ["lb-1", "lb-2"], "apply");
    for (const [name, earlier] of [
      ["dev-lb-lb-2-apply", masters],
      ["dev-rolling-steps", [...masters, ...balancers, "dev-etcd-etcd-3-apply", "dev-worker-worker-3-apply"]],
      ["dev-removal-master-remove", ["dev-rolling-steps"]],
    ] as const)
      for (const one of earlier) assert.ok(phasesBefore(run, name).includes(one), `${one} before ${name}`);
  });

  it("lets the other masters join together after the first", async () => {
    const run = await exampleRun("small");
    for (const host of ["master-2", "master-3"]) {
      assert.deepEqual(
        phasesBefore(run, `dev-master-${host}-apply`),
        [...base, `dev-master-${host}-stage`, first].sort(),
      );
    }
  });

  it("lets workers join after the first master, without the others", async () => {
    const run = await exampleRun("small");
    for (const host of ["worker-1", "worker-2", "worker-3"]) {
      assert.deepEqual(
        phasesBefore(run, `dev-worker-${host}-apply`),
        [first, `dev-worker-${host}-stage`].sort(),
      );
    }
  });

  it("changes the add-ons of a running cluster after its hosts", async () => {
    const run = await build({ ...example("small"), living: true });
    assert.ok(run.waitsFor(run.of("pulumi:providers:kubernetes")[0]!).includes("dev-rolling-steps"));
  });

  it("installs the network of a new cluster as soon as the API answers", async () => {
    const run = await build({ ...example("small"), living: false });
    const provider = run.of("pulumi:providers:kubernetes")[0];
    assert.ok(provider && run.waitsFor(provider).includes(first));
    assert.deepEqual(
      run.waitsFor(provider).filter((name) => /-apply$/.test(name)),
      [first],
    );
  });

  it("starts the services' pods when the workers have a pod network, without the other masters", async () => {
    const run = await build({ ...example("small"), living: false });
    const check = "dev-cni-master-network";
    const before = run.waitsFor(run.named(check));
    for (const name of ["dev-network-calico", "dev-worker-worker-3-apply"])
      assert.ok(before.includes(name), name);
    assert.deepEqual(
      before.filter((name) => /master-\d-apply$/.test(name)),
      [first],
    );
    const deployments = ["Deployment", "StatefulSet"].flatMap((kind) => run.of(`kubernetes:apps/v1:${kind}`));
    assert.ok(deployments.length > 0);
    for (const deployment of deployments)
      assert.ok(run.waitsFor(deployment).includes(check), deployment.name);
  });

  it("checks the cluster last", async () => {
    const run = await exampleRun("small");
    const check = run.named("dev-checks-master-check");
    const before = run.waitsFor(check);
    const joined = [
      ...all("dev-master", ["master-1", "master-2", "master-3"], "apply"),
      ...all("dev-worker", ["worker-1", "worker-2", "worker-3"], "apply"),
    ];
    const removal = run.waitsFor(run.named("dev-removal-master-remove"));
    assert.ok([...before, ...removal].includes("dev-rolling-steps"));
    for (const name of joined) assert.ok(phasesBefore(run, "dev-rolling-steps").includes(name), name);
    assert.ok(before.includes("dev-network-calico"));
    for (const asked of run.all) assert.ok(!asked.dependencies.includes(check.urn), asked.name);
  });
});

describe("order of a cluster with a lost worker", () => {
  it("removes its node at once, and lets masters and workers wait for that", async () => {
    const run = await build(
      example("small", ({ hosts }) => {
        for (const host of hosts) if (host["name"] === "worker-3") host["lost"] = true;
      }),
    );
    const removal = "dev-removal-master-remove_lost";
    assert.deepEqual(phasesBefore(run, removal), []);
    assert.ok(phasesBefore(run, "dev-master-master-1-apply").includes(removal));
    assert.ok(phasesBefore(run, "dev-worker-worker-1-apply").includes("dev-master-master-1-apply"));
  });
});

describe("order of the services", () => {
  it("lets only the autoscaler of the samples wait for metrics-server, which starts slowly", async () => {
    const run = await smallWith("samples", { nginxHa: true, webApp: true });
    const waiting = run.all
      .filter(({ type, name }) => type.startsWith("kubernetes:") && name.startsWith("dev-sample-"))
      .filter(({ dependencies }) =>
        dependencies.some((urn) => urn.endsWith("APIService::dev-metrics-server")),
      )
      .map(({ type, name }) => `${type.split(":").at(-1)} ${name}`);
    assert.deepEqual(waiting, ["HorizontalPodAutoscaler dev-sample-nginx-ha"]);
  });
});

describe("order of a cluster with stacked etcd", () => {
  const phase = (n: number) => `medium-master-master-${n}-apply`;
  const waitsOf = (run: Run) =>
    [1, 2, 3].map((n) => phasesBefore(run, phase(n)).filter((one) => /-master-.*-apply$/.test(one)));

  it("lets the control plane nodes of a new cluster join together", async () => {
    const run = await build({ ...example("medium"), living: false });
    assert.deepEqual(waitsOf(run), [[], [phase(1)], [phase(1)]]);
  });

  it("lets those of a running cluster join one after the other", async () => {
    assert.deepEqual(waitsOf(await exampleRun("medium")), [[], [phase(1)], [phase(2)]]);
  });
});

describe("order of many workers", () => {
  it("lets only the profile's number join at the same time", async () => {
    const small = example("small");
    const cluster = { ...small, node: { ...small.node, joinConcurrency: 2 } };
    let [running, most] = [0, 0];
    await record(() => {
      const monitor = pulumi.runtime.getMonitor()!;
      const register = monitor.registerResource.bind(monitor) as (...call: unknown[]) => unknown;
      const slowly = (request: { getName(): string }, done: unknown) => {
        if (!request.getName().endsWith("-apply")) return register(request, done);
        most = Math.max(most, ++running);
        return sleep(200).then(() => {
          running -= 1;
          register(request, done);
        });
      };
      Object.assign(monitor, { registerResource: slowly });
      return new Workers("workers", { cluster, pki: new Pki("pki", { cluster }), joinAfter: [] });
    });
    assert.ok(small.hosts.workers.length > 2 && most > 0 && most <= 2, `${most} at once`);
  });

  it("lets no worker wait for another, so that adding or removing one changes no other in the state", async () => {
    const run = await exampleRun("large");
    for (const { name } of example("large").hosts.workers) {
      const before = phasesBefore(run, `prod-worker-${name}-apply`).filter((one) => one.includes("-worker-"));
      assert.deepEqual(before, [`prod-worker-${name}-stage`]);
    }
  });
});
