import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RULES } from "../../policies/rules";
import { runExample, type Result } from "./examples";
import { Outside, policiesOf } from "./installed";
import { read, ROOT } from "./markdown";

/** A version within the range of the package's peer dependency, but not the one that the checkout has. */
const OWN_RANDOM = "4.21.6";

const TSC = join(ROOT, "node_modules", "typescript-native", "bin", "tsc");
const TYPES = ["--typeRoots", join(ROOT, "node_modules", "@types"), "--types", "node"];

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
const packageIn = (project: string): string => join(project, "node_modules", "ha-kubernetes");
const filesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).sort();

describe("the package, installed outside the checkout", function () {
  this.timeout(1_200_000);
  let directory: string;
  let outside: Outside;
  const projects = { tarball: "", git: "" };
  let tarball: string;
  let installed: string[];
  let result: Result;
  let services: Result;
  let whole: Result;

  before(() => {
    directory = realpathSync(mkdtempSync(join(tmpdir(), "ha-kubernetes-reuse-")));
    outside = new Outside(directory);
    const { repository } = outside;
    projects.git = outside.install("git", `git+file://${repository}`);
    symlinkSync(join(ROOT, "node_modules"), join(repository, "node_modules"));
    tarball = join(repository, outside.run(["npm", "pack", "--silent"], repository).trim());
    rmSync(join(repository, "node_modules"));
    projects.tarball = outside.install("tarball", tarball, {
      "@pulumi/random": OWN_RANDOM,
    });
    installed = filesIn(packageIn(projects.tarball));
    result = runExample(outside, "reuse", join(projects.tarball, "reuse"));
    whole = runExample(outside, "cluster", join(projects.tarball, "cluster"));
    services = runExample(outside, "services", join(projects.git, "services"), {
      "services:kubeconfig": "{}",
      "services:alertWebhook": "https://hooks.example.com",
    });
  });

  after(() => rmSync(directory, { recursive: true, force: true }));

  it("has the same files from git as from a tarball, and no others after a program ran", () => {
    assert.deepEqual(filesIn(packageIn(projects.git)), installed);
    assert.deepEqual(filesIn(packageIn(projects.tarball)), installed);
  });

  it("has every script, rule and table beside the compiled code", () => {
    const data = outside
      .run(["git", "ls-files", "components", "ha", "policies", "charts"], outside.repository)
      .split("\n")
      .filter((file) => file !== "" && !/(\.ts|\.md|tsconfig\.json)$/.test(file));
    assert(data.length > 50);
    assert.deepEqual(
      data.filter((file) => !installed.includes(`dist/${file}`)),
      [],
    );
  });

  it("lets a program import single files", () => {
    const program =
      'require("ha-kubernetes/dist/components/spec/quorum").quorum(5) + require("ha-kubernetes/package.json").name';
    assert.equal(outside.run([process.execPath, "-p", program], projects.git), "3ha-kubernetes\n");
  });

  it("has the files of earlier releases under their old paths, with their types", () => {
    const exportsByPath = {
      "etcd/etcdCluster": "EtcdCluster",
      "rolling/rollingChange": "RollingChange",
      "deprecated/index": "survives",
      network: "Network",
    };
    const project = join(projects.tarball, "oldPaths");
    const lines = Object.entries(exportsByPath).map(
      ([path, name]) =>
        `import { ${name} } from "ha-kubernetes/dist/components/${path}"; console.log(${name} === entry.${name});`,
    );
    mkdirSync(project);
    writeFileSync(
      join(project, "index.ts"),
      ['import * as entry from "ha-kubernetes";', ...lines].join("\n"),
    );
    outside.run(
      [TSC, "index.ts", "--ignoreConfig", "--strict", "--skipLibCheck", "--module", "node16", ...TYPES],
      project,
    );
    assert.equal(outside.run([process.execPath, "index.js"], project), "true\n".repeat(lines.length));
  });

  it("uses the program's own version of a Pulumi package", () => {
    const found = require.resolve("@pulumi/random/package.json", { paths: [packageIn(projects.tarball)] });
    assert.equal((JSON.parse(readFileSync(found, "utf8")) as { version: string }).version, OWN_RANDOM);
    assert(!read("package.json").includes(OWN_RANDOM), "the checkout has the same version");
  });

  it("is built by npm ci of a program, but not by that of the checkout", () => {
    const prepare = (from: string) =>
      outside.attempt(["bash", "build.sh", "--prepare"], outside.repository, {
        npm_command: "ci",
        INIT_CWD: from,
      });
    assert.equal(prepare(outside.repository).status, 0);
    // The repository has no compiler.
    assert.match(prepare(projects.git).stderr, /can't be built.* npm ci/);
  });

  for (const way of ["tarball", "git"] as const)
    describe(`from ${way === "git" ? "git" : "a tarball"}`, () => {
      it("brings one copy of each Pulumi package, and no development tools", () => {
        const lock = readFileSync(join(projects[way], "package-lock.json"), "utf8");
        const paths = Object.keys((JSON.parse(lock) as { packages: object }).packages);
        assert.deepEqual(
          paths.filter((path) => /@pulumi\/[^/]+$/.test(path)),
          ["command", "kubernetes", "policy", "pulumi", "random", "tls"].map(
            (name) => `node_modules/@pulumi/${name}`,
          ),
        );
        for (const tool of ["mocha", "tsx", "typescript-native"])
          assert(!existsSync(join(projects[way], "node_modules", tool)), tool);
      });

      it("has ha, which asks Pulumi for the stack", () => {
        const { status, stderr } = outside.attempt(["node_modules/.bin/ha", "health"], projects[way], {
          PULUMI_SAYS: "{}",
        });
        assert.match(stderr, /Next: .*pulumi up/);
        assert.equal(status, 3);
      });

      it("has its version, license, changelog and security policy", () => {
        const { version } = JSON.parse(read("package.json")) as { version: string };
        assert.equal(outside.run(["node_modules/.bin/ha", "--version"], projects[way]), `${version}\n`);
        for (const file of ["LICENSE", "CHANGELOG.md", "SECURITY.md"])
          assert(existsSync(join(packageIn(projects[way]), file)), file);
      });

      it("has the plugin for other languages", () => {
        const plugin = join(packageIn(projects[way]), "provider");
        assert(existsSync(join(plugin, "PulumiPlugin.yaml")));
        assert.equal(require.resolve(plugin), join(packageIn(projects[way]), "dist", "provider", "main.js"));
      });

      it("has a policy pack that serves every rule", async () => {
        const served = await policiesOf(join(packageIn(projects[way]), "dist", "policies"));
        assert.deepEqual(served, ["plan", ...RULES.map(({ name }) => name)]);
      });
    });

  describe("charts", () => {
    const verify = (name: string): string => {
      const program = `const { verifyChart } = require("ha-kubernetes/dist/components/charts/chartFile.js");
        try { verifyChart(require("ha-kubernetes/dist/components/charts/charts.js").chartOf("${name}")).sha256 } catch (error) { error.message }`;
      return outside.run([process.execPath, "-p", program], projects.git).trim();
    };
    /** Puts a chart on a mirror in the test's directory, and returns the chart's file name. */
    const publish = (name: string): string => {
      const line = read("components/charts/charts.txt")
        .split("\n")
        .find((text) => text.startsWith(`${name} `));
      const [, , file, path] = line!.split(" ");
      mkdirSync(join(directory, "mirror", path!, ".."), { recursive: true });
      writeFileSync(join(directory, "mirror", path!), name);
      return file!;
    };
    const mirror = (): string[] => ["--mirror", `file://${directory}/mirror`];

    it("come by the command that the error advises", () => {
      const [, advice] = /is not there.* Next: (.*)\.$/.exec(verify("tigera-operator")) ?? [];
      const file = publish("tigera-operator");
      // A checkout that has downloaded this chart has its checksum too.
      mkdirSync(join(projects.git, "charts"), { recursive: true });
      writeFileSync(join(projects.git, "charts", "SHA256SUMS"), `${sha256("tigera-operator")}  ${file}\n`);
      outside.run([...advice!.split(" "), "tigera-operator", ...mirror()], projects.git);
      assert.equal(verify("tigera-operator"), sha256("tigera-operator"));
    });

    it("are refused if they differ from the package's checksums, downloaded or copied", () => {
      const file = publish("ceph-csi-rbd");
      const pinned = read("charts/SHA256SUMS")
        .split("\n")
        .find((line) => line.endsWith(file))!
        .slice(0, 64);
      const { status, stderr } = outside.attempt(
        ["node_modules/.bin/ha", "charts", "ceph-csi-rbd", ...mirror()],
        projects.git,
      );
      assert.equal(status, 3);
      assert(stderr.includes(pinned), stderr);
      assert(!existsSync(join(projects.git, "charts", file)));
      writeFileSync(join(projects.git, "charts", file), "copied");
      assert(verify("ceph-csi-rbd").includes(`pinned is ${pinned}`));
    });
  });

  it("runs the example cluster, which reads its earlier run and has the outputs that the next one and ha need", () => {
    const types = whole.asked.map(({ type }) => type);
    for (const type of ["pulumi:pulumi:StackReference", "ha-kubernetes:index:HaCluster"])
      assert(types.includes(type), type);
    assert.match(whole.asked.find(({ name }) => name === "team")?.provider ?? "", /small-stacked-api/);
    for (const name of ["access", "builtWith", "kubeconfig", "release"]) assert(name in whole.exported, name);
  });

  describe("with the newest SDKs that a new project gets", () => {
    let project: string;
    let newest: Result;
    before(() => {
      project = join(outside.installNewest("newest", tarball), "cluster");
      newest = runExample(outside, "cluster", project);
    });

    it("registers the same resources, and has the types that the example needs", () => {
      const names = ({ asked }: Result) => asked.map(({ type, name }) => `${type} ${name}`).sort();
      assert.deepEqual(names(newest), names(whole));
      outside.run([TSC, "-p", "tsconfig.json", ...TYPES], project);
    });

    it("lets the provider take over objects that the state lacks", () => {
      const provider = newest.asked.find(({ type }) => type === "pulumi:providers:kubernetes");
      assert.equal(provider?.inputs["upsertExistingObjects"], "true");
    });
  });

  describe("the example reuse", () => {
    it("registers a script and its phases for each etcd host, and none for other hosts", () => {
      const remote = result.asked.filter(({ type }) => type.startsWith("command:remote:"));
      assert.deepEqual(
        remote.map(({ name }) => name).sort(),
        ["etcd-1", "etcd-2", "etcd-3"]
          .flatMap((host) => ["apply", "script", "stage"].map((step) => `store-${host}-${step}`))
          .concat("store-rolling-steps"),
      );
      // The whole connection is a secret.
      const hosts = remote.map(({ inputs }) => (inputs.connection as { value: { host: string } }).value.host);
      assert.deepEqual([...new Set(hosts)].sort(), ["192.168.10.201", "192.168.10.202", "192.168.10.203"]);
    });

    it("makes the certificates of the members", () => {
      const certificates = result.asked
        .filter(({ type }) => type === "tls:index/locallySignedCert:LocallySignedCert")
        .map(({ name }) => name);
      for (const host of ["etcd-1", "etcd-2", "etcd-3"])
        for (const kind of ["server", "peer"])
          assert(certificates.includes(`store-pki-etcd-${kind}-${host}`), host);
    });

    it("copies a whole script, made of the shell files in the package", () => {
      assert.equal(new Set(result.scripts).size, 1);
      const script = readFileSync(result.scripts[0]!, "utf8");
      for (const part of ["phase_apply()", "preflight_clock()", "download()", 'main "$@"'])
        assert(script.includes(part), part);
    });

    it("gives out where etcd is", () => {
      assert.deepEqual(
        result.exported["endpoints"],
        ["192.168.10.201", "192.168.10.202", "192.168.10.203"].map((host) => `https://${host}:2379`),
      );
      const hosts = (port: number) =>
        Object.fromEntries([1, 2, 3].map((n) => [`etcd-${n}`, `192.168.10.20${n}:${port}`]));
      assert.deepEqual(result.exported["metrics"], [
        { job: "etcd", at: { hosts: hosts(2381) } },
        { job: "node-exporter", at: { hosts: hosts(9100) } },
      ]);
    });
  });

  describe("the example services", () => {
    it("installs monitoring and logs through the given provider only", () => {
      const made = services.asked.filter(({ type }) => type.startsWith("kubernetes:"));
      assert.deepEqual(
        made
          .filter(({ type }) => type.endsWith(":StatefulSet"))
          .map(({ name }) => name)
          .sort(),
        ["logs-store", "monitoring-alertmanager", "monitoring-prometheus"],
      );
      for (const { name, provider } of made)
        assert.equal(
          provider,
          "urn:pulumi:test::services::pulumi:providers:kubernetes::cluster::cluster-id",
          name,
        );
      assert.equal(services.asked.filter(({ type }) => type.endsWith(":Namespace")).length, 1);
    });
  });

  it("has the types that the examples need", () => {
    for (const at of [
      join(projects.tarball, "cluster"),
      join(projects.tarball, "reuse"),
      join(projects.git, "services"),
    ])
      outside.run([TSC, "-p", "tsconfig.json", ...TYPES], at);
  });
});
