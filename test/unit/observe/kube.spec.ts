import assert from "node:assert/strict";
import type { RequestListener } from "node:http";
import { createServer, type Server } from "node:https";
import { connect } from "node:net";
import { gzipSync } from "node:zlib";
import { ApiConnection } from "../../../components/observe/apiConnection";
import { Kube } from "../../../components/observe/kube";
import { need } from "../support/programs";
import { listen, makeCertificate } from "./support";

describe("the client of the API, at a server under load", () => {
  let pem: string;
  let server: Server | undefined;
  let [requests, connections] = [0, 0];
  before(function () {
    need(this, "openssl");
    pem = makeCertificate(["127.0.0.1"]);
  });
  afterEach(() => server?.close().closeAllConnections());

  async function client(answer: RequestListener, { seconds = 60, patience = 0 } = {}): Promise<Kube> {
    [requests, connections] = [0, 0];
    server = createServer({ key: pem, cert: pem, keepAliveTimeout: 0 }, () => requests++);
    server.on("request", answer).on("connection", () => connections++);
    const port = await listen(server);
    const route = { address: "127.0.0.1", tls: { ca: pem }, open: () => connect(port, "127.0.0.1") };
    return new Kube(() => Promise.resolve(new ApiConnection(route, seconds)), patience);
  }
  const many = (kube: Kube, length: number) => Array.from({ length }, () => kube.get("/"));

  it("does not count the time for which a request waits behind others", async () => {
    const kube = await client((_, answer) => void setTimeout(() => answer.end("1"), 100), { seconds: 4 });
    assert.deepEqual(await Promise.all(many(kube, 100)), Array(100).fill(1));
  });

  it("gives up the waiting requests too if the server answers none", async () => {
    const kube = await client(() => undefined, { seconds: 0.5 });
    await Promise.all(many(kube, 100).map((one) => assert.rejects(one, /API server at/)));
    assert(requests < 50, `${requests} requests were sent`);
  });

  it("repeats a request that has hung for longer than its patience", async () => {
    const kube = await client((_, answer) => void (requests > 1 && answer.end("1")), {
      seconds: 4,
      patience: 1,
    });
    assert.equal(await kube.get("/"), 1);
  });

  for (const verb of ["patch", "create"] as const)
    it(`waits as long as a busy server asks, on the same connection: ${verb}`, async () => {
      const times: number[] = [];
      const kube = await client((_, answer) => {
        answer.writeHead(times.push(performance.now()) > 1 ? 200 : 429, { "retry-after": "2" }).end();
      });
      await kube[verb]("/", {});
      assert.deepEqual([requests, connections], [2, 1]);
      assert(times[1]! - times[0]! > 1900);
    });

  const refusals = {
    "a wait beyond its limit": ["3600", {}],
    "a disruption budget": ["10", { causes: [{ reason: "DisruptionBudget" }] }],
  } as const;
  for (const [title, [seconds, details]] of Object.entries(refusals))
    it(`gives the server's words at once for ${title}`, async () => {
      const kube = await client((_, answer) => {
        answer.writeHead(429, { "retry-after": seconds }).end(JSON.stringify({ message: "later", details }));
      });
      await assert.rejects(kube.create("/", {}), { status: 429, message: "later" });
      assert.equal(requests, 1);
    });

  it("asks for compressed answers, and fails on one that is cut short", async () => {
    const kube = await client(({ headers }, answer) => {
      const body = gzipSync(JSON.stringify(headers["accept-encoding"] ?? ""));
      answer.writeHead(200, { "content-encoding": "gzip" }).end(requests > 1 ? body.subarray(0, 12) : body);
    });
    assert.equal(await kube.get("/"), "gzip");
    await assert.rejects(kube.get("/"), /API server at/);
  });

  it("goes on with a list whose next page has expired, but only if the server offers that", async () => {
    const answers: Record<string, [number, object]> = {
      "": [200, { items: [1], metadata: { continue: "old" } }],
      old: [410, { metadata: { continue: "new" } }],
      new: [200, { items: [2], metadata: {} }],
    };
    const kube = await client(({ url = "" }, answer) => {
      const [status, body] = answers[url.split("continue=")[1]!]!;
      answer.writeHead(status).end(JSON.stringify(body));
    });
    assert.deepEqual(await kube.list("/"), [1, 2]);
    answers["old"] = [410, { metadata: {} }];
    await assert.rejects(kube.list("/"), { status: 410 });
  });
});
