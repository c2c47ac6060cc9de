import assert from "node:assert/strict";
import type { RequestListener } from "node:http";
import { createServer, type Server } from "node:https";
import { Remote } from "../../../components/host/remote";
import { retry } from "../../../components/host/retry";
import { ApiConnection, routeThrough } from "../../../components/observe/apiConnection";
import { Kube } from "../../../components/observe/kube";
import type { ApiObject } from "../../../components/observe/objects";
import { toYaml } from "../../../components/spec/yaml";
import { freePort, startSshd, type Sshd } from "../../plugins/support/sshd";
import { ApiServer } from "../node/apiServer";
import { need, pend } from "../support/programs";
import { hostAt, listen, makeCertificate } from "./support";

describe("the connection to an API server, through a real ssh server that forwards no ports", function () {
  this.timeout(60_000);
  let sshd: Sshd | undefined;
  let [remote, pem]: [Remote?, string?] = [];
  const servers: Server[] = [];
  before(async function () {
    need(this, "sshd", "socat", "openssl");
    if (process.getuid?.() !== 0) pend(this, "needs root, as commands on a host do");
    sshd = await startSshd(["AllowTcpForwarding no"]);
    pem = makeCertificate(["127.0.0.1"]);
  });
  beforeEach(() => (remote = new Remote(hostAt("m1", "master", sshd!), sshd!.privateKey)));
  afterEach(() => {
    remote?.close();
    for (const server of servers.splice(0)) server.close().closeAllConnections();
  });
  after(() => sshd?.stop());

  const routeTo = (port: number, ca = pem!) => {
    const user = { "client-certificate-data": btoa(pem!), "client-key-data": btoa(pem!) };
    const kubeconfig = toYaml({
      clusters: [{ cluster: { "certificate-authority-data": btoa(ca) } }],
      users: [{ user }],
    });
    return routeThrough(remote!, kubeconfig, "127.0.0.1", port);
  };
  /** A server that accepts only the kubeconfig's certificate. */
  const serve = (answer: RequestListener): Promise<number> => {
    servers.push(
      createServer({ key: pem, cert: pem, ca: pem, requestCert: true, keepAliveTimeout: 0 }, answer),
    );
    return listen(servers.at(-1)!);
  };
  const connect = async (answer: RequestListener, seconds = 30) =>
    new ApiConnection(routeTo(await serve(answer)), seconds);
  const echo: RequestListener = (request, answer) => void request.pipe(answer);
  const halfway: RequestListener = (_, answer) =>
    void answer.writeHead(200, { "content-length": 100 }).write("{", () => answer.destroy());
  const noConnectionIsLeft = () =>
    retry(
      10,
      async () =>
        assert.equal(
          await new Promise((resolve) => servers[0]!.getConnections((_, count) => resolve(count))),
          0,
        ),
      50,
    );

  it("carries more requests at once than an sshd allows sessions, and leaves no connection open", async () => {
    const connection = await connect(echo);
    const bodies = Array.from({ length: 30 }, (_, i) => ({ text: "ü".repeat(i * 1000) }));
    const answers = await Promise.all(bodies.map((body) => connection.send("POST", "/", body)));
    assert.deepEqual(
      answers.map(({ body }) => JSON.parse(body) as unknown),
      bodies,
    );
    connection.close();
    await noConnectionIsLeft();
  });

  it("leaves no connection open if it is closed while requests wait for one", async () => {
    const connection = await connect(echo);
    const all = Promise.allSettled([1, 2, 3, 4, 5].map(() => connection.send("GET", "/")));
    connection.close();
    await all;
    await noConnectionIsLeft();
  });

  it("refuses a server whose certificate is not of the kubeconfig's CA", async () => {
    const route = routeTo(await serve(echo), makeCertificate(["127.0.0.1"]));
    await assert.rejects(new ApiConnection(route, 30).send("GET", "/"), /certificate/);
  });

  it("gives socat's words if the port is closed", async () => {
    await assert.rejects(
      new ApiConnection(routeTo(await freePort()), 30).send("GET", "/"),
      /API server at 127\.0\.0\.1: .*Connection refused/,
    );
  });

  it("fails at once if the server ends in the middle of an answer, or the ssh connection does", async () => {
    for (const answer of [halfway, () => remote!.close()])
      await assert.rejects(
        (await connect(answer)).send("GET", "/"),
        /API server at 127\.0\.0\.1: (?!no answer)/,
      );
  });

  it("gives up on a server that does not answer", async () => {
    await assert.rejects((await connect(() => undefined, 0.5)).send("GET", "/"), /no answer in 0\.5 s/);
  });

  it("is replaced by one to another server if its own ends, or has no etcd", async () => {
    const all: RequestListener[] = [
      halfway,
      (_, answer) => void answer.writeHead(500).end(),
      (_, answer) => void answer.end("[1]"),
    ];
    assert.deepEqual(await new Kube(() => connect(all.shift()!), 30).get("/"), [1]);
  });

  describe("to a real one", () => {
    let api: ApiServer;
    ApiServer.forSuite((server) => (api = server));

    it("reads a list of several pages and megabytes", async () => {
      const path = "/api/v1/namespaces/default/configmaps";
      const names = Array.from({ length: 510 }, (_, i) => `map-${1000 + i}`);
      await Promise.all(
        names.map((name) => api.kube.create(path, { metadata: { name }, data: { text: "x".repeat(8000) } })),
      );
      const route = { ...routeTo(api.port, api.certificate), headers: { authorization: "Bearer admin" } };
      const kube = new Kube(async () => new ApiConnection(route, 30), 0);
      assert.deepEqual(
        (await kube.list<ApiObject>(path)).map(({ metadata }) => metadata.name),
        names,
      );
      kube.close();
    });

    it("reads the names of Secrets without their content", async () => {
      const path = "/api/v1/namespaces/default/secrets";
      const server = await api.kube.server();
      let received = "";
      const send: ApiConnection["send"] = async (...request) => {
        const answer = await server.send(...request);
        received += answer.body;
        return answer;
      };
      const kube = new Kube(() => Promise.resolve({ send } as ApiConnection), 0);
      assert.deepEqual(await kube.listMetadata(path), []);
      await api.kube.create(path, { metadata: { name: "one" }, data: { key: btoa("content") } });
      assert.equal((await kube.listMetadata(path))[0]?.name, "one");
      assert(!received.includes(btoa("content")));
    });
  });
});
