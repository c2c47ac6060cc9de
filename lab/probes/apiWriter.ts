import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { retry, until } from "../../components/host/retry";
import { longestGap } from "../../ha/drill/probes/answers";
import * as writer from "../../ha/drill/probes/writer";
import { runOnHost } from "../hostCommands";
import { kubectlIn } from "../kubectl";
import type { Lab } from "../lab";
import { answersOf, type Answers } from "./answers";
import { startClient, type Client } from "./client";
import { RATE } from "./requests";

/** Seconds in which the API must answer a request, or take the first writes. Longer than a failover on a busy machine. */
const TIMEOUT = 120;

/** Seconds in which the event of a write must arrive. Longer than a watch takes to connect again. */
const WATCH_TIMEOUT = 10;

/** Ends a request that hangs, so that it can be repeated. */
const REQUEST_TIMEOUT = "--request-timeout=30s";

/** An acknowledged write. */
interface Written {
  readonly number: number;
  /** When the answer arrived, in seconds since 1970. */
  readonly at: number;
}

/** Result of the watch beside the writes. */
export interface Watched {
  /** Longest time between two events, in seconds. */
  readonly gap: number;
  /** Numbers of acknowledged writes of which the watch got no event, or several. */
  readonly wrong: readonly number[];
}

interface Kubeconfig {
  readonly users: readonly { readonly user: Readonly<Record<string, string>> }[];
}

/** The drills' writer, for what no drill causes: a restore, an upgrade, a loss of power. */
export class ApiWriter {
  private constructor(
    private readonly lab: Lab,
    private readonly namespace: string,
    private readonly client: Client,
  ) {}

  /** Deletes the ConfigMaps of earlier writers in a namespace, and starts to write and to watch new ones; resolves after 20 acknowledged writes. */
  static async start(lab: Lab, namespace: string, rate = RATE): Promise<ApiWriter> {
    // A few seconds after a restore the VIP moves to the preferred load balancer, which breaks connections.
    await retry(TIMEOUT, () => deleteWrites(lab, namespace));
    const list = ["get", "--raw", `/api/v1/namespaces/${namespace}/configmaps?limit=1`];
    const { metadata } = JSON.parse(await retry(TIMEOUT, () => kubectlIn(lab, list))) as {
      metadata: { resourceVersion: string };
    };
    const node = `${process.execPath} --import tsx ${join(__dirname, "writerProcess.ts")}`;
    const command = `${node} ${await writeIdentity(lab)} ${namespace} ${rate} ${metadata.resourceVersion}`;
    const started = new ApiWriter(lab, namespace, await startClient(lab, command));
    await started.more().catch((error: unknown) => {
      started.stop();
      throw error;
    });
    return started;
  }

  /** Resolves after 20 more acknowledged writes. */
  async more(): Promise<void> {
    const before = this.written().length;
    await retry(TIMEOUT, async () => {
      if (this.written().length <= before + 20) throw new Error("the API acknowledges no writes");
    });
  }

  /** All acknowledged writes so far, in their order. */
  written(): Written[] {
    return writer.acknowledged(this.samples()).map(({ number, end }) => ({ number, at: end }));
  }

  /** The answers to all writes so far. */
  answers(): Answers {
    return answersOf(writer.writesIn(this.samples()), writer.CREATED);
  }

  /** Compares the events that the watch got with the acknowledged writes. */
  async watched(): Promise<Watched> {
    const written = new Set(this.written().map(({ number }) => number));
    const wrong = () => writer.wrongEvents(this.samples()).filter((number) => written.has(number));
    await until(WATCH_TIMEOUT, () => Promise.resolve(wrong().length === 0));
    return { gap: longestGap(writer.eventTimes(this.samples())), wrong: wrong() };
  }

  private samples(): writer.Sample[] {
    return this.client.lines().map((line) => JSON.parse(line) as writer.Sample);
  }

  /** Ends the writes and the watch. */
  stop(): void {
    this.client.stop();
  }

  /** Acknowledged writes whose ConfigMaps no longer exist. Fails if an existing ConfigMap has wrong data. */
  async lost(): Promise<Written[]> {
    const template = "{range .items[*]}{.metadata.name} {.data.number}{'\\n'}{end}".replaceAll("'", '"');
    const read = [REQUEST_TIMEOUT, "-n", this.namespace, "get", "configmaps", "-o", `jsonpath=${template}`];
    const found = await retry(TIMEOUT, () => kubectlIn(this.lab, read));
    const existing = new Set<number>();
    for (const [, name, number] of found.matchAll(/^write-(\d+) (.*)$/gm)) {
      if (number !== name)
        throw new Error(`ConfigMap write-${name} has data that was never written: ${number}`);
      existing.add(Number(name));
    }
    return this.written().filter(({ number }) => !existing.has(number));
  }
}

/** Deletes the ConfigMaps of earlier writers, in etcd: the API is busy for more than a minute with the thousands that one writer leaves. */
async function deleteWrites(lab: Lab, namespace: string): Promise<void> {
  const prefix = `/registry/configmaps/${namespace}/write`;
  // All keys from "write-" up to "write.", as "." follows "-" in ASCII.
  const [key, range_end] = [`${prefix}-`, `${prefix}.`].map((text) => Buffer.from(text).toString("base64"));
  const lease = ["-n", "kube-system", "get", "lease", "kube-controller-manager"];
  const holder = await kubectlIn(lab, [REQUEST_TIMEOUT, ...lease, "-o", "jsonpath={.spec.holderIdentity}"]);
  // The identity is the name of a living master and a random suffix.
  await runOnHost(
    lab,
    holder.replace(/_.*/, ""),
    `cd /etc/kubernetes/pki
    for server in $(sed -n 's/.*--etcd-servers=//p' ../manifests/kube-apiserver.yaml | tr , ' '); do
      ! curl -sS --fail --max-time 10 --cacert etcd/ca.crt --cert apiserver-etcd-client.crt --key apiserver-etcd-client.key \
        --data '${JSON.stringify({ key, range_end })}' "$server/v3/kv/deleterange" || exit 0
    done
    exit 1`,
  );
}

/** Writes the administrator's certificate and key to a file, and returns its path. */
async function writeIdentity(lab: Lab): Promise<string> {
  const { users } = parse(await readFile(join(lab.dir, "kubeconfig"), "utf8")) as Kubeconfig;
  const user = users[0]?.user ?? {};
  const pem = ["client-certificate-data", "client-key-data"].map((key) =>
    Buffer.from(user[key] ?? "", "base64").toString(),
  );
  const file = join(lab.dir, "writer.pem");
  await writeFile(file, pem.join("\n"), { mode: 0o600 });
  return file;
}
