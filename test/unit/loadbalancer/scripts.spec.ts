import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { need } from "../support/programs";

const SCRIPTS = join(__dirname, "../../../components/resources/loadbalancer/scripts");
const HEAD = "# pxname,svname,status,weight,check_status,last_chk,scur,lastchg,addr,";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "ha-kubernetes-lb-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe("api-live", () => {
  const options = () => ({ env: { ...process.env, HA_KUBERNETES_RUN: folder } });

  /** Exit code of the script for these answers of HAProxy, each a list of servers or no answer at all; the last one is repeated. */
  async function live(...answers: (string[] | "none")[]): Promise<number> {
    const server = createServer((socket) => {
      const servers = (answers.length > 1 ? answers.shift() : answers[0]) ?? [];
      socket.end(servers === "none" ? "" : [HEAD, ...servers, "", ""].join("\n"));
    });
    await once(server.listen(join(folder, "haproxy.sock")), "listening");
    const code = await new Promise<number>((resolve) => {
      execFile(join(SCRIPTS, "live.sh"), options(), (error) => resolve(Number(error?.code ?? 0)));
    });
    server.close();
    return code;
  }

  before(function () {
    need(this, "socat", "awk", "ip", "timeout");
  });

  const cases: [string, number, string[]][] = [
    ["one server that passed", 0, ["apiservers,a,DOWN,1,L4CON,,", "apiservers,b,UP,1,L7OK,,"]],
    ["a check that is running", 0, ["apiservers,a,UP,1,* L7OK,,"]],
    ["a first failed check, after which the server is still up", 0, ["apiservers,a,UP 1/2,1,L4TOUT,,"]],
    [
      "nothing but servers that are down",
      1,
      ["apiservers,a,DOWN,1,L4CON,,,60", "apiservers,b,DOWN 1/2,1,L7OK,,,60"],
    ],
    ["a server that was never checked", 1, ["apiservers,a,UP,1,INI,,"]],
    ["an API server that is about to end", 0, ["apiservers,a,NOLB,1,L7OKC,,"]],
    [
      "nothing but overloaded servers",
      0,
      ["apiservers,a,DOWN,1,L4CON,,,9", "apiservers,b,DOWN,1,* L6TOUT,,,9"],
    ],
    ["an overloaded server whose first check passes again", 0, ["apiservers,a,DOWN 1/2,1,L7OK,,,9"]],
    ["a server that is overloaded for a minute", 1, ["apiservers,a,DOWN,1,L7TOUT,,,60"]],
    ["a server that accepts no connection in time", 1, ["apiservers,a,DOWN,1,L4TOUT,,"]],
    ["a server in maintenance", 1, ["apiservers,a,MAINT,1,,,"]],
    ["no server", 1, []],
  ];
  for (const [title, code, servers] of cases) {
    it(`ends with ${code} for ${title}`, async () => assert.equal(await live(servers), code));
  }

  const peers: [string, string, boolean][] = [
    ["are silent", "DOWN,1,* L4TOUT,,,9", true],
    ["have no route", "DOWN,1,L4CON,No route to host,,9", true],
    ["have a route that drops packets", "DOWN,1,SOCKERR,,,9", true],
    ["refuse connections", "DOWN,1,L4CON,Connection refused,,9", false],
  ];
  for (const [title, peer, cutOff] of peers)
    it(`${cutOff ? "gives up" : "keeps"} the VIP if its own server is not ready while two others ${title}`, async () => {
      const beside = (own: string, address = "127.0.0.1") =>
        live([`${own},${address}:6443`, peer, peer].map((state, i) => `apiservers,m${i},${state}`));
      for (const own of ["UP 3/4,1,L7TOUT,,,9", "UP 2/4,1,L7STS,,,9", "DOWN,1,L7TOUT,,,9"])
        assert.equal(await beside(own), cutOff ? 1 : 0, own);
      assert.equal(await beside("DOWN,1,L7TOUT,,,9", "203.0.113.77"), 0, "the server of another host");
      for (const own of ["UP,1,L7OK,,,9", "DOWN,1,L6TOUT,,,9"]) assert.equal(await beside(own), 0, own);
    });

  it("keeps the VIP for overloaded servers while a minority is silent", async () => {
    assert.equal(
      await live(["L4TOUT", "L7TOUT", "L7TOUT"].map((check) => `apiservers,m,DOWN,1,${check},,,9`)),
      0,
    );
  });

  it("waits for HAProxy's first checks after a reload, so that the VIP stays", async () => {
    assert.equal(await live(["apiservers,a,UP,1,INI,,"], ["apiservers,a,UP,1,L7OK,,"]), 0);
  });

  it("asks again if HAProxy misses a request, also during a reload", async () => {
    const checked = ["apiservers,a,UP,1,L7OK,,"];
    assert.equal(await live("none", checked), 0);
    assert.equal(await live(["apiservers,a,UP,1,INI,,"], "none", checked), 0);
  });

  it("lets a removed load balancer wait anew for the VIP's next owner after an outage of all API servers", async () => {
    const started = join(folder, "keepalived-started");
    writeFileSync(started, "another host has the VIP\n");
    utimesSync(started, 0, 0);
    assert.equal(await live(["apiservers,a,DOWN,1,L4CON,,"]), 1);
    assert.notEqual(statSync(started).mtimeMs, 0);
  });

  it("fails without HAProxy", () => {
    assert.notEqual(spawnSync(join(SCRIPTS, "live.sh"), options()).status, 0);
  });
});

describe("api-notify", () => {
  const metrics = () => join(folder, "vrrp.prom");
  const notify = (...args: string[]) =>
    spawnSync(join(SCRIPTS, "notify.sh"), args, { env: { ...process.env, HA_KUBERNETES_TEXTFILE: folder } })
      .status;

  before(function () {
    need(this, "bash", "logger");
  });

  it("reads the state from Keepalived's arguments", () => {
    for (const state of ["MASTER", "BACKUP", "FAULT", "STOP"]) {
      assert.equal(notify("INSTANCE", "api", state, "100"), 0);
      const ones = readFileSync(metrics(), "utf8").match(/^ha_kubernetes_vrrp_state.* 1$/gm);
      assert.deepEqual(ones, [`ha_kubernetes_vrrp_state{instance_name="api",state="${state}"} 1`]);
    }
  });

  it("writes a file that node-exporter can read, whatever Keepalived's umask", () => {
    const inside = join(folder, "textfile");
    const env = { ...process.env, HA_KUBERNETES_TEXTFILE: inside };
    const command = ["-c", 'umask 0177; exec "$0" "$@"', join(SCRIPTS, "notify.sh")];
    assert.equal(spawnSync("bash", [...command, "INSTANCE", "api", "MASTER", "100"], { env }).status, 0);
    assert.equal(statSync(inside).mode & 0o777, 0o755);
    assert.equal(statSync(join(inside, "vrrp.prom")).mode & 0o777, 0o644);
  });

  it("fails with other arguments, instead of writing a wrong state", () => {
    assert.equal(notify("MASTER"), 64);
    assert.ok(!existsSync(metrics()));
  });
});
