import assert from "node:assert/strict";
import {
  artifactManifest,
  builtWith,
  parseCluster,
  parseServices,
  type BuiltWith,
} from "../../../components/spec";
import { goodConfig, problemsOf } from "./configs";

const BUNDLE = { source: "bundle", baseUrl: "https://files.example.com", manifestSha256: "5".repeat(64) };
const MIRROR = "https://mirror.example.com";
const ON = {
  monitoring: { enabled: true, grafana: false },
  logs: { enabled: true, store: "victorialogs" },
  samples: { webApp: true, mysql: { enabled: true } },
};

type Keys = Record<string, unknown>;

const cluster = (keys: Keys, before?: BuiltWith) =>
  parseCluster(goodConfig({ ...ON, ...keys }), before && { builtWith: before });

function assertRuns(keys: Keys, before: BuiltWith | undefined, ...expected: string[]): void {
  const images = artifactManifest(cluster(keys, before)).images.worker.map((image) =>
    image.split("/").at(-1),
  );
  for (const image of expected)
    assert.ok(images.includes(image), `${image} is not among ${images.join(" ")}`);
}

/** The record of a release that did not record add-ons. */
function earlier(): BuiltWith {
  const stored = builtWith(cluster({}));
  const { addOns: _, ...record } = JSON.parse(stored["record"]!) as Keys;
  return { ...stored, record: JSON.stringify(record) };
}

describe("the versions of add-ons", () => {
  const OLD = ["local-path-provisioner:v0.0.30", "alertmanager:v0.28.1", "nginx:1.28.0", "mysql:8.4.6"];

  it("are the pinned ones in a new cluster", () => {
    assertRuns(
      {},
      undefined,
      "local-path-provisioner:v0.0.37",
      "alertmanager:v0.35.1",
      "victoria-logs:v1.53.0",
    );
  });

  it("stay in a cluster of an earlier release, and its second run changes nothing", () => {
    const first = cluster({}, earlier());
    const record = builtWith(first, earlier());
    for (const before of [earlier(), record]) assertRuns({}, before, ...OLD);
    assert.deepEqual(cluster({}, record), first);
    assert.deepEqual(builtWith(cluster({}, record), record), record);
  });

  it("of samples that are off, or have an image of their own, don't change the second run either", () => {
    for (const samples of [{}, { webApp: true, nginxImage: "docker.io/library/nginx:1.22.1" }]) {
      const first = cluster({ samples }, earlier());
      assert.deepEqual(cluster({ samples }, builtWith(first, earlier())), first);
    }
  });

  it("leave the VictoriaLogs that Docker Hub lacks, unless the site has a source of its own", () => {
    assertRuns({}, earlier(), "victoria-logs:v1.53.0");
    for (const keys of [
      { artifacts: BUNDLE },
      { artifacts: { registryMirror: MIRROR } },
      { registries: { "docker.io": { mirror: MIRROR } } },
    ])
      assertRuns(keys, earlier(), "victoria-logs:v1.52.1");
  });

  it("move by a key, one by one, and stay without it", () => {
    const raised = builtWith(cluster({ versions: { alertmanager: "0.34.2" } }, earlier()), earlier());
    assertRuns({}, raised, "alertmanager:v0.34.2", "local-path-provisioner:v0.0.30");
  });

  it("are the pinned ones for an add-on that is switched on later", () => {
    const record = builtWith(cluster({}, earlier()), earlier());
    assertRuns(
      { monitoring: { enabled: true, grafana: true } },
      record,
      "grafana:12.4.15",
      "alertmanager:v0.28.1",
    );
  });

  it("have three numbers", () => {
    assert.match(
      problemsOf(goodConfig({ versions: { loki: "latest" } })).join(),
      /versions.loki.*three numbers/,
    );
  });

  it("can be named for a cluster that another tool built", () => {
    const { logs } = parseServices({
      name: "a",
      profile: "small",
      ...ON,
      versions: { victoriaLogs: "1.52.0" },
    });
    assert.deepEqual(logs.versions, { victoriaLogs: "1.52.0" });
  });
});
