/** The program that checks.sh starts: the checks from this machine, with a kubeconfig instead of ssh. Its arguments are `name=value`. */
import { execFile, spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { seenIn } from "../host/advisedError";
import { shellQuote } from "../host/quote";
import { until } from "../host/retry";
import type { ApiConnection } from "../observe/apiConnection";
import type { Inspector } from "../observe/inspector";
import { Kube } from "../observe/kube";
import { expectedOf } from "../resources/checks/expected";
import { checkOnce, findingLines, runChecks } from "../resources/checks/runChecks";
import { isFailure } from "../resources/checks/verdicts";

function run(command: string, input = ""): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile("bash", ["-c", command], (error, stdout, stderr) =>
      error ? reject(new Error(stderr || `exit code ${error.code}`)) : resolve(stdout.trimEnd()),
    );
    child.stdin?.on("error", () => undefined).end(input);
  });
}

/** Requests through `kubectl proxy`, which knows every kind of login that a kubeconfig can have. */
function throughProxy(socketPath: string): Kube {
  const send: ApiConnection["send"] = (method, path, body) =>
    new Promise((resolve, reject) => {
      const headers = { "content-type": `application/${method === "PATCH" ? "merge-patch+" : ""}json` };
      request({ socketPath, method, path, headers, signal: AbortSignal.timeout(60_000) }, (answer) => {
        text(answer).then((all) => resolve({ status: answer.statusCode ?? 0, body: all }), reject);
      })
        .on("error", reject)
        .end(body && JSON.stringify(body));
    });
  return new Kube(() => Promise.resolve({ send, close: (): void => undefined } as ApiConnection), 0);
}

async function main(words: readonly string[]): Promise<void> {
  const given = Object.fromEntries(words.map((word) => word.split(/=(.*)/s, 2) as [string, string]));
  const { kubeconfig = "" } = given;
  const client = `kubectl --kubeconfig ${shellQuote(kubeconfig)}`;
  const endpoint =
    given["endpoint"] ?? (await run(`${client} config view --minify -o 'jsonpath={..server}'`));
  const expected = expectedOf({ ...given, endpoint });
  const at = (server: string): string => `${client} --server ${shellQuote(`https://${server}`)}`;
  const kubectl = at(expected.endpoint);
  const directory = mkdtempSync(join(tmpdir(), "ha-kubernetes-"));
  const socket = join(directory, "socket");
  const proxy = spawn("bash", ["-c", `exec ${kubectl} proxy --unix-socket=${shellQuote(socket)}`], {
    stdio: "ignore",
  });
  try {
    await until(30, () => Promise.resolve(existsSync(socket) || proxy.exitCode !== null), 50);
    const from: Inspector = {
      kube: throughProxy(socket),
      kubeconfig,
      run,
      kubectl: () => Promise.resolve(kubectl),
      readyz: (server, seconds) => `timeout ${seconds} ${at(server)} get --raw /readyz`,
      observe: () => Promise.resolve({}),
    };
    const findings = expected.fast
      ? (await checkOnce(from, expected)).findings
      : await runChecks(from, expected, (line) => void process.stderr.write(`checks.sh: ${line}\n`));
    process.stdout.write(findingLines(findings));
    process.exitCode = findings.some(isFailure) ? 1 : 0;
  } finally {
    proxy.kill();
    rmSync(directory, { recursive: true });
  }
}

main(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`checks.sh: ${seenIn(error)}\n`);
  process.exitCode = 1;
});
