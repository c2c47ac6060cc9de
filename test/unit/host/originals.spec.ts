import assert from "node:assert/strict";
import { existsSync, readdirSync, readlinkSync, statSync, symlinkSync } from "node:fs";
import { TestHost } from "./testHost";

const FILE = "/var/site/table";
const THEIRS = "root\nswap\nhome\ndata\n";
const OURS = `sed 's/^swap/#swap/' ${FILE} | put_file ${FILE} 0644`;

describe("originals.sh", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.fake("systemctl");
    host.write(FILE, THEIRS, 0o640);
  });
  const run = async (phase: string): Promise<string> => {
    const { status, stdout, stderr } = await host.run({ phase }, ["cluster=one"]);
    assert.equal(status, 0, stderr);
    return stdout;
  };

  it("puts back a file with its mode and a link, and removes new files with their directories", async () => {
    symlinkSync("nowhere", host.at("/var/site/link"));
    await run(`
      ${OURS}
      echo again | put_file ${FILE} 0600
      touch /var/program; place /var/program /var/site/link
      echo new | checked_file /var/site/a/b/new 0644 true
      put_back_all`);
    assert.equal(host.read(FILE), THEIRS);
    assert.equal(statSync(host.at(FILE)).mode & 0o777, 0o640);
    assert.equal(readlinkSync(host.at("/var/site/link")), "nowhere");
    assert.deepEqual(readdirSync(host.at("/var/site")).sort(), ["link", "table"]);
  });

  it("keeps the operator's later edits, also over another change of the package", async () => {
    await run(`${OURS}; echo disk >>${FILE}; ${OURS}; echo share >>${FILE}; put_back_all`);
    assert.equal(host.read(FILE), `${THEIRS}disk\nshare\n`);
  });

  it("keeps both versions if the operator has edited the package's line", async () => {
    const said = await run(`${OURS}; sed -i 's/^#swap/zram/' ${FILE}; put_back_all`);
    assert.equal(host.read(FILE), THEIRS.replace("swap", "zram"));
    assert.equal(host.read(`${FILE}.before-ha-kubernetes`), THEIRS);
    assert.match(said, /table\.before-ha-kubernetes/);
  });

  it("puts back a directory that the role took over, also in a wipe that runs twice", async () => {
    await run(
      `own_paths=(/var/site); claim; ${OURS}; touch /var/site/by-kubeadm; put_back_all; put_back_all`,
    );
    assert.deepEqual(readdirSync(host.at("/var/site")), ["table"]);
    assert.equal(host.read(FILE), THEIRS);
  });

  it("puts back what was behind a link to a directory", async () => {
    symlinkSync("site", host.at("/var/link"));
    await run("own_paths=(/var/link); claim; echo ours | put_file /var/link/table 0644; put_back_all");
    assert.equal(host.read("/var/link/table"), THEIRS);
  });

  it("does not take the files of an earlier release for the host's own", async () => {
    host.write("/var/other/ha-kubernetes.conf", "old\n");
    await run(
      `own_paths=(/var/site); ${OURS}; echo new | put_file /var/other/ha-kubernetes.conf 0644; put_back_all`,
    );
    assert.ok(!existsSync(host.at("/var/site")));
    assert.deepEqual(readdirSync(host.at("/var/other")), []);
  });

  it("leaves a file that two roles have written to the one that is wiped last", async () => {
    const [own, other] = ["/var/lib/ha-kubernetes", "/var/lib/ha-kubernetes-other"];
    await run(`
      claim; ${OURS}; mv ${own} ${other}
      claim; ${OURS}; put_back_all
      grep '#swap' ${FILE}
      rm -r ${own}; mv ${other} ${own}; put_back_all`);
    assert.equal(host.read(FILE), THEIRS);
  });

  it("starts again only the services that ran before", async () => {
    host.fake(
      "systemctl",
      `[[ $* != show*ran.service ]] || printf 'UnitFileState=enabled\\nActiveState=active\\n'`,
    );
    await run("keep_unit ran.service; keep_unit new.service; put_back_all");
    assert.deepEqual(
      host.calls("systemctl").filter((call) => /^(enable|start)/.test(call)),
      ["enable --quiet ran.service", "start --no-block ran.service"],
    );
  });
});
