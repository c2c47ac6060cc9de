import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { mock } from "node:test";
import { Worker } from "node:worker_threads";
import type { LogRequest } from "@pulumi/pulumi/proto/engine_pb";
import * as state from "@pulumi/pulumi/runtime/state";
import { testFolder } from "../support/folder";

/** The SDK's store of a run, as the Automation API uses it; it has no published types. */
const { getStore, withLocalStorage } = state as unknown as {
  getStore: () => { settings: { options: object } };
  withLocalStorage: <T>(task: () => T) => T;
};

/** In a thread of its own, as downloads block theirs. Below /busy and /cut, the first answer is a 503 or breaks off. As a proxy it refuses all. */
const SERVER = `
const { appendFileSync, existsSync, readFileSync } = require("node:fs");
const { parentPort, workerData: root } = require("node:worker_threads");
const seen = new Set();
const note = ({ method, url }) => appendFileSync(root + "/requests", method + " " + url + "\\n");
const server = require("node:http").createServer((request, response) => {
  note(request);
  const [, fault, path] = /^(?:\\/(busy|cut))?(.*)/.exec(request.url);
  const first = !seen.has(request.url);
  seen.add(request.url);
  if (!existsSync(root + path)) return response.writeHead(404).end();
  if (first && fault === "busy") return response.writeHead(503).end();
  if (first && fault === "cut") return response.writeHead(200, { "content-length": 99, connection: "close" }).end("half");
  response.end(readFileSync(root + path));
});
server.on("connect", (request, socket) => {
  note(request);
  socket.end("HTTP/1.1 403 Forbidden\\r\\n\\r\\n");
});
server.listen(0, "127.0.0.1", () => parentPort.postMessage(server.address().port));
`;

/** A mirror on this machine. */
export interface ChartServer {
  url: string;
  publish(path: string, content: string): void;
  /** "METHOD TARGET" of each request so far. */
  requests(): string[];
}

/** Starts a mirror for each test of the calling suite. It is the HTTPS proxy too, so that no test reaches upstream's addresses. */
export function chartServer(): ChartServer {
  const root = testFolder();
  const environment = process.env;
  let worker: Worker;
  const server: ChartServer = {
    url: "",
    publish(path, content) {
      mkdirSync(dirname(join(root(), path)), { recursive: true });
      writeFileSync(join(root(), path), content);
    },
    requests() {
      const log = join(root(), "requests");
      return existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : [];
    },
  };
  beforeEach(async () => {
    worker = new Worker(SERVER, { eval: true, workerData: root(), execArgv: [] });
    const [port] = (await once(worker, "message")) as [number];
    server.url = `http://127.0.0.1:${port}`;
    // Without this machine's proxies and its .curlrc.
    process.env = { PATH: environment["PATH"], HOME: root(), HTTPS_PROXY: server.url };
  });
  afterEach(async () => {
    process.env = environment;
    await worker.terminate();
  });
  return server;
}

/** What a function has returned or thrown, and printed. */
export interface Outcome<T> {
  readonly value?: T;
  readonly error?: Error;
  readonly printed: string;
}

/** Calls a function, and keeps what it prints from the terminal. */
export function outcomeOf<T>(task: () => T): Outcome<T> {
  let printed = "";
  const print = (text: string): boolean => Boolean((printed += text));
  const mocks = [process.stdout, process.stderr].map((stream) => mock.method(stream, "write", print));
  try {
    const value = task();
    return { value, printed };
  } catch (error) {
    return { error: error as Error, printed };
  } finally {
    for (const one of mocks) one.mock.restore();
  }
}

/** Calls a function as a program with an engine does, which only takes its log. */
export function withEngine<T>(task: () => T, preview = false): Promise<Outcome<T> & { logged: string }> {
  return withLocalStorage(async () => {
    let logged = "";
    const log = (request: LogRequest, done: () => void): void => {
      logged += `${request.getMessage()}\n`;
      done();
    };
    const { settings } = getStore();
    Object.assign(settings, { engine: { log } });
    Object.assign(settings.options, { dryRun: preview });
    const outcome = outcomeOf(task);
    await new Promise(setImmediate);
    return { ...outcome, logged };
  });
}
