import { strict as assert } from "node:assert";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import type { InitOptions } from "../../../../ha/init/options";
import { addWorkflow } from "../../../../ha/init/projectFiles";
import { planSetUp } from "../../../../ha/init/setUp";
import { saveKubeconfig } from "../../../../ha/access/kubeconfig";
import { read } from "../../../docs/markdown";
import { testFolder } from "../../support/folder";
import { newProject } from "./newProject";

const text = (file: string): string => readFileSync(file, "utf8");

describe("the project that ha init sets up", () => {
  const folder = testFolder();
  let leave: () => void;
  beforeEach(() => (leave = newProject(folder())));
  afterEach(() => leave());

  async function setUp(options: InitOptions = { state: "../state" }): Promise<void> {
    const write = mock.method(process.stderr, "write", () => true);
    try {
      await (await planSetUp(options))?.run();
    } finally {
      write.mock.restore();
    }
  }
  async function refused(error: RegExp, options?: InitOptions): Promise<void> {
    const before = readdirSync(".");
    await assert.rejects(setUp(options), error);
    assert.deepEqual(readdirSync("."), before);
  }

  it("has the manual's program, a login, and a stack with the directory's name", async () => {
    await setUp();
    assert(read("docs/getting-started.md").includes(text("index.js")));
    assert.match(text("../calls"), /login file:\/\/\/.*\/state\?metadata=skip[^]*select --create my-site/);
    assert(existsSync("../state"));
  });

  it("keeps the files, lines and versions that are there, and pins the other SDKs", async () => {
    const own = {
      "index.js": 'require("ha-kubernetes");',
      "package.json": '{"dependencies": {"@pulumi/tls": "5"}}',
      ".github/preview.sh": "own",
    };
    mkdirSync(".github");
    for (const [file, content] of Object.entries(own)) writeFileSync(file, content);
    writeFileSync(".gitignore", "node_modules");
    await setUp();
    assert.match(addWorkflow(), /Kept .github\/preview.sh.*\nWrote .github\/workflows\/preview.yml/);
    for (const [file, content] of Object.entries(own)) assert.equal(text(file), content);
    assert.equal(text(".gitignore"), "node_modules\ncharts/*.tgz\nkubeconfig*\n.pulumi\n");
    assert.match(text("../calls"), /^npm install (?!.*tls).*--save-exact.* @pulumi\/kubernetes@4\.\d/m);
  });

  it("uses a login that exists", async () => {
    writeFileSync("../login", "");
    await setUp({ stack: "prod" });
    assert.doesNotMatch(text("../calls"), /login/);
    assert(existsSync("Pulumi.prod.yaml"));
  });

  it("is left out in another project, and with --dry-run or --config-file", async () => {
    assert.equal(await planSetUp({ dryRun: true }), undefined);
    assert.equal(await planSetUp({ configFile: "file" }), undefined);
    writeFileSync("Pulumi.yaml", "name: other\n");
    assert.equal(await planSetUp({}), undefined);
    await refused(/--state .*pulumi login/);
    assert(!existsSync("../calls"));
  });

  it("is refused without a place for the state, or without Pulumi", async () => {
    await refused(/not logged in.*--state/, {});
    await refused(/neither a URL nor a path/, { state: "yes" });
    await refused(/--stack "a b"/, { stack: "a b" });
    process.env["PULUMI_BACKEND_URL"] = `file://${folder()}`;
    await refused(/unset PULUMI_BACKEND_URL/);
    rmSync("../bin/pulumi");
    process.env["PATH"] = join(folder(), "bin");
    await refused(/install the Pulumi CLI/, {});
  });

  for (const file of ["index.js", "index.ts", "Pulumi.json", "package.json"])
    it(`is refused beside the ${file} of another program`, async () => {
      writeFileSync(file, '{"type": "module"}');
      await refused(new RegExp(`${file}.*empty directory`));
    });

  it("is refused where the package is not installed", async () => {
    rmSync("node_modules", { recursive: true });
    await refused(/not installed/);
  });

  for (const step of ["login", "install", "stack"])
    it(`is finished by a second run after a failed ${step}`, async () => {
      process.env["FAILS"] = step;
      await assert.rejects(setUp(), step === "stack" ? /export PULUMI_CONFIG_PASSPHRASE/ : /again/);
      delete process.env["FAILS"];
      await setUp();
      assert(existsSync("Pulumi.my-site.yaml"));
    });

  it("gets a private kubeconfig, which replaces only that of the same cluster", () => {
    const of = (server: string): string => `clusters: [{cluster: {server: ${server}}}]\n`;
    writeFileSync("kubeconfig", `${of("a")}# expired\n`, { mode: 0o644 });
    saveKubeconfig("kubeconfig", of("a"));
    assert.throws(() => saveKubeconfig("kubeconfig", of("b")), /--out/);
    assert.throws(() => saveKubeconfig("package.json", of("a")), /--out/);
    assert.throws(() => saveKubeconfig("kubeconfig", ""), /pulumi up/);
    assert.deepEqual([text("kubeconfig"), statSync("kubeconfig").mode & 0o777], [of("a"), 0o600]);
  });
});
