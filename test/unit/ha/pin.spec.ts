import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import checksums from "../../../components/spec/checksums.json";
import { stackText } from "../../../ha/init/stackFile";
import { releasesOf } from "../../../ha/pin/releases";
import { pinInStack, pinInTable } from "../../../ha/pin/write";
import { goodConfig } from "../spec/configs";

const sum = (file: string): string => createHash("sha256").update(file).digest("hex");
const lines = (...files: string[]): string => files.map((file) => `${sum(file)}  ${file}\n`).join("");
const github = (project: string, file: string): string => `/github.com/${project}/releases/download/v${file}`;
const runc = (version: string): string => github("opencontainers/runc", `${version}/runc.sha256sum`);

const KUBERNETES = ["kubeadm", "kubelet", "kubectl"];
const ETCD = "etcd-v3.6.90-linux-amd64.tar.gz";
const CONTAINERD = "containerd-2.3.90-linux-amd64.tar.gz";
const CNI = "cni-plugins-linux-amd64-v1.9.90.tgz";
const FILES = {
  ...Object.fromEntries(
    KUBERNETES.map((name) => [`/dl.k8s.io/release/v1.36.90/bin/linux/amd64/${name}.sha256`, sum(name)]),
  ),
  [github("etcd-io/etcd", "3.6.90/SHA256SUMS")]: lines("etcd-v3.6.90-darwin-amd64.zip", ETCD),
  [github("containerd/containerd", `2.3.90/${CONTAINERD}.sha256sum`)]: lines(CONTAINERD),
  [github("containernetworking/plugins", `1.9.90/${CNI}.sha256`)]: lines(CNI),
  [runc("1.5.90")]:
    `-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n${lines("runc.amd64", "runc.arm64")}` +
    "-----BEGIN PGP SIGNATURE-----\n\nAAAA\n-----END PGP SIGNATURE-----\n",
  [runc("1.5.91")]: "<html>Log in first</html>",
  [runc("1.5.92")]: lines("runc.amd64").slice(1),
  [runc("1.5.93")]: `${lines("runc.amd64")}${sum("other")}  runc.amd64\n`,
  [runc("1.4.3")]: lines("runc.amd64", "runc.arm64"),
  [runc("1.5.3")]: `${checksums.runc["1.5.3"].amd64}  runc.amd64\n`,
};

/** Runs in a thread, as a download blocks the test's own. */
const SERVER = `
  const { parentPort, workerData: files } = require("node:worker_threads");
  const server = require("node:http").createServer(({ url }, answer) => answer.writeHead(url in files ? 200 : 404).end(files[url]));
  server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));`;

const stack = (more = ""): string =>
  `# Mine.\nencryptionsalt:   'v1:x' # Kept.\n${stackText(goodConfig())}${more}`;

describe("ha pin", () => {
  let server: Worker, base: string, directory: string, file: string;
  before(async () => {
    server = new Worker(SERVER, { eval: true, workerData: FILES, execArgv: [] });
    base = `http://127.0.0.1:${String(await once(server, "message"))}`;
    directory = mkdtempSync(join(tmpdir(), "pin-"));
    file = join(directory, "Pulumi.test.yaml");
  });
  after(async () => {
    await server.terminate();
    rmSync(directory, { recursive: true });
  });
  const read = (): string => readFileSync(file, "utf8");
  const pin = (text: string, words: string, write = pinInStack): string => {
    writeFileSync(file, text);
    write(file, releasesOf(words.split(" ")), base);
    return read();
  };

  it("finds the stack's file, and takes the architecture from the shared settings", () => {
    writeFileSync(file, stack());
    writeFileSync(
      join(directory, "Pulumi.yaml"),
      "name: site\nconfig:\n  ha-kubernetes:shared:\n    value: {architecture: arm64}\n",
    );
    const ha = ["--import", require.resolve("tsx"), join(__dirname, "../../../ha/main.ts")];
    const args = [...ha, "--stack", "test", "pin", "runc=v1.5.90", "--mirror", `${base}/`];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: directory,
      encoding: "utf8",
    });
    assert.equal(status, 0, stderr);
    assert.match(stdout, /versions.runc: 1.5.90\n[^]*Next: review/);
    assert(read().includes(`runc@1.5.90: "${sum("runc.arm64")}"`));
  });

  it("reads every publisher's format, only adds lines, and changes nothing the second time", () => {
    const words = "kubernetes=1.36.90 etcd=3.6.90 containerd=2.3.90 runc=1.5.90 cniPlugins=1.9.90";
    const text = pin(stack(), words);
    for (const name of [...KUBERNETES, ETCD, CONTAINERD, CNI, "runc.amd64"])
      assert.match(text, new RegExp(` ${/^[a-z]+/.exec(name)?.[0]}\\S*@[\\d.]+: "${sum(name)}"`));
    assert.match(text, /kubernetesVersion: "1.36.90"/);
    assert.equal(text.replaceAll(/^(.*\.90[":].*| +(versions|artifacts|checksums):)\n/gm, ""), stack());
    assert.equal(pin(text, words), text);
  });

  it("adds the checksum of a version that the file names already", () => {
    assert(pin(stack("    versions: {runc: 1.5.90}\n"), "runc=1.5.90").includes(sum("runc.amd64")));
  });

  for (const [from, to] of [
    ["\n        runc: 1.4.3  # Why.", '\n        runc: "1.5.3"  # Why.'],
    ["\n       # Why.\n       etcd: 3.6.14", '\n       runc: "1.5.3"\n       # Why.\n       etcd: 3.6.14'],
    [" {etcd: 3.6.14}", ' {runc: "1.5.3", etcd: 3.6.14}'],
    [" {}", ' {runc: "1.5.3"}'],
    [" # None.", ' {runc: "1.5.3"} # None.'],
  ])
    it(`keeps the layout ${JSON.stringify(from)}, and repeats no checksum of the package`, () => {
      for (const end of ["\n", "\r\n"]) {
        const text = (versions = ""): string => stack(`    versions:${versions}\n`).replaceAll("\n", end);
        assert.equal(pin(text(from), "runc=1.5.3"), text(to));
      }
    });

  const refusals: [what: string, words: string, error: RegExp, text?: string][] = [
    ["a missing release", "etcd=3.6.90 runc=1.5.99", /404.*runc 1.5.99 is not released.*Next/],
    ["a web page", "runc=1.5.91", /exactly one sha256 of runc.amd64.*Next: curl/],
    ["a short checksum", "runc=1.5.92", /exactly one sha256/],
    ["two checksums of a file", "runc=1.5.93", /exactly one sha256/],
    ["a contradiction of the package", "runc=1.4.3", /but this release of ha-kubernetes pins/],
    [
      "a contradiction of the config",
      "runc=1.5.90",
      /but artifacts.checksums.runc@1.5.90 pins/,
      stack(`    artifacts: {checksums: {runc@1.5.90: ${sum("other")}}}\n`),
    ],
    ["an invalid config", "runc=1.5.90", /colour/, stack("    colour: red\n")],
    ["a bundle", "runc=1.5.90", /from a bundle/, stack("    artifacts: {source: bundle}\n")],
    [
      "an edit that an alias spreads",
      "runc=1.5.90",
      /by hand[^]*runc@/,
      stack("    versions: &v {}\n  my:key: *v\n"),
    ],
    ["a file without a cluster", "runc=1.5.90", /no readable key/, "config: {}\n"],
    ["another program", "calico=3.32.2", /not PROGRAM=VERSION/],
    ["an unsupported version", "kubernetes=1.20.1", /not a supported version/],
    ["two versions of a program", "runc=1.5.3 runc=1.5.90", /more than once/],
  ];
  for (const [what, words, error, text = stack()] of refusals)
    it(`refuses ${what}, and leaves the file`, () => {
      assert.throws(() => pin(text, words), error);
      assert.equal(read(), text);
    });

  it("adds both architectures to the package's table, and replaces no checksum there", () => {
    const table = JSON.stringify(checksums);
    const added = { "1.5.90": { amd64: sum("runc.amd64"), arm64: sum("runc.arm64") }, ...checksums.runc };
    assert.deepEqual(JSON.parse(pin(table, "runc=1.5.90", pinInTable)), { ...checksums, runc: added });
    assert.throws(() => pin(table, "etcd=3.6.90", pinInTable), /one sha256 of etcd-v3.6.90-linux-arm64/);
    assert.throws(() => pin(table, "runc=1.4.3", pinInTable), /but \S+ pins/);
    assert.equal(read(), table);
    assert.throws(() => pin(stack(), "runc=1.5.90", pinInTable), /no table of checksums/);
  });
});
