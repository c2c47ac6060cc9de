import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { artifactManifest, parseCluster } from "../../components/spec";
import { KEYED_ADD_ONS } from "../../components/spec/addOnVersions";
import { ROOT } from "../releases/support/releases";
import { runProgram } from "../releases/support/state";
import type { Wire } from "./support/engine";
import type { Container } from "./support/services";
import { build, exampleRun, written, type Written } from "./support/stacks";
import { warningsOf } from "./support/warnings";
import { reveal, text } from "./support/wire";

const oldRouter = (): Written =>
  written("small", (cluster) =>
    Object.assign(cluster, { network: { cni: "kube-router" }, versions: { kubeRouter: "2.1.0" } }),
  );

describe("versions in a cluster", () => {
  for (const store of ["loki", "victorialogs"])
    it(`reach the pods of every add-on, and the hosts fetch just these images (${store})`, async () => {
      const versions = Object.fromEntries(KEYED_ADD_ONS.map((addOn) => [addOn, "9.8.7"]));
      const logs = { enabled: true, store };
      const metallb = { addresses: ["192.168.10.240"] };
      const cluster = parseCluster(
        written("large", (config) => Object.assign(config, { versions, logs, metallb })),
      );
      const objects = JSON.stringify((await build(cluster)).all.map(({ inputs }) => reveal(inputs)));
      const fetched = artifactManifest(cluster).images.worker;
      const ofAddOns = fetched.filter((image) => image.endsWith("9.8.7"));
      // All but the other store of logs, and MetalLB has two images.
      assert.equal(ofAddOns.length, KEYED_ADD_ONS.length);
      for (const image of ofAddOns) assert.ok(objects.includes(image), image);
      for (const [, image = ""] of objects.matchAll(/"image":"([^"]+)"/g))
        assert.ok(fetched.includes(image), image);
    });

  it("fit local-path-provisioner, which refuses a helper pod that adds capabilities", async () => {
    const files = (await exampleRun("small")).all.find(
      ({ name, type }) => name.endsWith("-local-path") && type.endsWith("ConfigMap"),
    );
    const data = reveal(files!.inputs["data"]!) as Record<string, string>;
    const pod = parse(data["helperPod.yaml"]!) as { spec: { containers: [Container] } };
    const { add, drop } = pod.spec.containers[0].securityContext!["capabilities"] as Record<string, string[]>;
    assert.equal(add, undefined);
    assert.deepEqual(
      ["NET_RAW", "ALL", "DAC_OVERRIDE", "FOWNER"].filter((one) => drop!.includes(one)),
      ["NET_RAW"],
    );
  });

  it("close the admin port of an old kube-router on control plane nodes and workers", async () => {
    const scripts = (await build(parseCluster(oldRouter())))
      .of("command:remote:CopyToRemote")
      .map(({ inputs }) => readFileSync(text((inputs["source"] as Record<string, Wire>)["path"]), "utf8"));
    const closing = scripts.filter((one) => /dport 50051 .* drop[^]*step "firewall" host_firewall/.test(one));
    assert.deepEqual(
      new Set(closing.map((one) => /^# Role "(\w+)"/m.exec(one)?.[1])),
      new Set(["master", "worker"]),
    );
  });

  it("are warned of by the preview", async () => {
    const config = { "ha-kubernetes:cluster": { ...oldRouter(), ssh: { user: "root" } } };
    const said = await warningsOf(() => runProgram(ROOT, config));
    assert.match(said, /versions.kubeRouter \(2.1.0\).*GHSA-v5mh-h5hx-7v92/);
  });
});
