import assert from "node:assert/strict";
import { existsSync, mkdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { runPhaseText } from "../../../components/host/phases";
import { Remote, RemoteError } from "../../../components/host/remote";
import { fromKeptCopy } from "../../../components/host/scriptFile";
import { parseCluster } from "../../../components/spec/parse";
import { goodConfig } from "../spec/configs";
import { render, TestHost } from "./testHost";

const HOME = "/var/home";
const FILE = `${HOME}/.ha-kubernetes-master.sh`;
const USER = 65534;

describe("a role's script in a home directory that is cleaned", () => {
  const master = parseCluster(goodConfig()).hosts.masters[0]!;
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.fake("systemctl");
    const phase = `:; }
      host_metrics_off() { :; }; host_firewall_off() { :; }; host_egress_off() { :; }
      phase_wipe() { wipe_common; echo wiped >&3; }
      phase_survey() { echo surveyed >&3`;
    host.write(FILE, render({ phase }));
  });

  const shell = (command: string) =>
    host.inside(["bash", "-c", `cd ${HOME}; export SUDO_UID=${USER}; ${command}`]);
  const survey = (): Promise<string> => {
    const remote = new Remote(master);
    remote.run = async (command) => {
      const { status, stdout, stderr } = await shell(command);
      if (status !== 0) throw new RemoteError(master.name, status ?? undefined, stderr);
      return stdout.trim();
    };
    return runPhaseText(remote, "survey");
  };
  const clean = (): void => {
    rmSync(host.at(HOME), { recursive: true });
    mkdirSync(host.at(HOME));
  };

  it("comes back for `ha`, as a file that the ssh user can overwrite", async () => {
    await survey();
    clean();
    assert.equal(await survey(), "surveyed");
    assert.equal(statSync(host.at(FILE)).uid, USER);
  });

  it("comes back if it was cut off, instead of succeeding without a phase", async () => {
    await survey();
    truncateSync(host.at(FILE), 0);
    assert.equal(await survey(), "surveyed");
  });

  it("is asked for if it never ran on the host", async () => {
    clean();
    await assert.rejects(survey(), /is missing or damaged.*Next: pulumi up/);
  });

  it("comes back for the wipe, but not after it", async () => {
    await survey();
    clean();
    const wipe = `${fromKeptCopy(master, "master")}; [ ! -e ${FILE} ] || bash ${FILE} wipe host=${master.name}`;
    assert.match((await shell(wipe)).stdout, /^wiped/);
    assert.deepEqual(await shell(wipe), { status: 0, stdout: "", stderr: "" });
    assert.ok(!existsSync(host.at("/var/lib/ha-kubernetes")));
  });
});
