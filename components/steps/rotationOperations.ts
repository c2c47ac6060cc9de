/** What the stages of a rotation do to a running cluster. */
import { parse } from "yaml";
import { AdvisedError, seenIn } from "../host/advisedError";
import { inParallel } from "../host/parallel";
import { runPhase } from "../host/phases";
import type { Remote } from "../host/remote";
import { until } from "../host/retry";
import { ensureScript } from "../host/scriptFile";
import type { Hosts } from "../observe/hosts";
import type { KeysSeen } from "../observe/keyFacts";
import { caIds } from "../observe/keys";
import { addOnsOf, ANNOUNCED, CLUSTER_INFO, DELEGATED, DELEGATION } from "../observe/keysInCluster";
import { observeKeys, restartedFor, type WithData, type Workload } from "../observe/keysInCluster";
import type { RunningClusterOptions } from "../observe/runningCluster";
import type { KeyGoal } from "../plan/rotation";
import type { Key } from "../spec/rotation";
import { timeoutOf } from "../spec/timeoutFactor";
import type { Operation, Run } from "./cluster";
import { Operations } from "./operations";
import { backupsInProgress } from "./stalledBackups";
import type { KeyCluster } from "./rotation";

/** Directory in memory that has the new keys while a phase runs; rotation.sh has the same path. */
const SENT = "/run/ha-kubernetes-rotation";

/** Seconds for which the add-ons may take to restart. Pods that are left then are named before the old key goes. */
const ADD_ON_SECONDS = 300;

/** The keys that the config asks for. */
export interface NewKeys {
  readonly ids: NonNullable<KeyGoal["ids"]>;
  /** Certificates and public keys, PEM. */
  readonly trusted: Readonly<Partial<Record<Key, string>>>;
  /** The private files of a key that a host signs with, by their names. */
  secretsFor(key: Key, host: Remote["host"]): Readonly<Record<string, string>>;
  /** An API server's EncryptionConfiguration with the new key, as the first or the last one. @param others those that it has */
  encryptionConfig(others: readonly string[], first: boolean): string;
}

/** A running cluster, with the keys that it is to get. */
export class KeyOperations extends Operations implements KeyCluster {
  constructor(
    hosts: Hosts,
    options: RunningClusterOptions,
    private readonly keys: NewKeys,
  ) {
    super(hosts, options);
  }

  observeKeys(keys: readonly Key[], names: readonly string[]): Promise<KeysSeen> {
    // A connection keeps the credentials and CAs with which it was made.
    this.kube.close();
    return observeKeys(this, keys, names);
  }

  override async perform(operation: Operation, run: Run): Promise<void> {
    if (operation.do !== "act" || operation.action.phase !== "rotate") return super.perform(operation, run);
    const { title, parameters = {} } = operation.action;
    const remote = this.hosts.named(operation.host);
    this.kube.close();
    await run.progress.stage(`${operation.host}: ${title}`, async () => {
      // Pulumi copies the config's script only after the rotation.
      const script = this.options.scripts?.[remote.host.role];
      if (script !== undefined) await ensureScript(remote, remote.host.role, script);
      await runPhase(remote, "rotate", parameters, { input: await this.filesFor(remote, parameters) });
    });
  }

  async changeObjects(stage: Parameters<KeyCluster["changeObjects"]>[0], run: Run): Promise<void> {
    switch (stage.do) {
      case "announce":
        return this.announce();
      case "restartAddOns":
        for (const key of stage.keys) await this.restartAddOns(key, run);
        return;
      case "rewrite":
        return this.rewriteSecrets(run);
      case "retract": {
        const data = Object.fromEntries(stage.keys.map((key) => [DELEGATED[key], this.keys.trusted[key]]));
        await this.kube.patch(DELEGATION, { data });
      }
    }
  }

  /** A host gets a private key only when it begins to sign with it. */
  private async filesFor(
    remote: Remote,
    { stage, keys = "" }: Readonly<Record<string, string>>,
  ): Promise<string> {
    const files: Record<string, string> = {};
    for (const key of keys.split(",").map((one) => one.split("=")[0] as Key)) {
      const trusted = this.keys.trusted[key];
      if (trusted !== undefined) files[`${key}.pem`] = trusted;
      if (stage === "sign") Object.assign(files, this.keys.secretsFor(key, remote.host));
      if (key !== "encryptionKey") continue;
      const inUse = encryptionKeysIn(await remote.run("cat /etc/kubernetes/ha/encryption.yaml"));
      files["encryption.yaml"] = this.keys.encryptionConfig(inUse, stage === "sign");
    }
    return Object.entries(files)
      .map(([name, text]) => `=== ${SENT}/${name}\n${text.trimEnd()}\n`)
      .join("");
  }

  private async announce(): Promise<void> {
    const { kube } = this;
    const { clusterCa: id = "" } = this.keys.ids;
    let late: WithData[] = [];
    const published = async (): Promise<boolean> => {
      const copies = await kube.list<WithData>("/api/v1/configmaps", {
        fieldSelector: "metadata.name=kube-root-ca.crt",
      });
      late = copies.filter(({ data }) => !caIds(data?.["ca.crt"] ?? "").includes(id));
      return late.length === 0;
    };
    if (!(await until(timeoutOf(this.hosts.access, 120), published, 2000)))
      throw new AdvisedError({
        seen: `the ConfigMap kube-root-ca.crt lacks the new CA in ${late.length} namespaces, such as ${late[0]?.metadata.namespace}. Likely cause: no controller-manager leads, or a webhook refuses the change`,
        next: "ha health, then pulumi up again",
      });
    const info = await kube.get<WithData>(CLUSTER_INFO);
    const kubeconfig = info?.data?.["kubeconfig"]?.replace(
      /(certificate-authority-data: *)\S+/,
      `$1${btoa(this.keys.trusted.clusterCa ?? "")}`,
    );
    // By the clock that stamps new pods.
    const time = await (await this.controlPlaneNode()).run("date -u +%FT%TZ");
    await kube.patch(CLUSTER_INFO, {
      metadata: { annotations: { [ANNOUNCED]: `${id} ${time}` } },
      data: { kubeconfig },
    });
  }

  /** As `kubectl rollout restart` does, but only once for each key. */
  private async restartAddOns(key: Parameters<typeof addOnsOf>[1], { warn }: Run): Promise<void> {
    const annotations = { [restartedFor(key)]: this.keys.ids[key] };
    for (const name of key === "clusterCa" ? await backupsInProgress(this.kube) : [])
      warn?.(
        `Velero restarts, which fails the running backup ${name}. Next: start another backup after this run`,
      );
    for (const { path } of await addOnsOf(this.kube, key))
      await this.kube.patch(path, { spec: { template: { metadata: { annotations } } } });
    let late: Workload[] = [];
    const done = async (): Promise<boolean> => {
      late = (await addOnsOf(this.kube, key)).filter((one) => !isRolledOut(one));
      return late.length === 0;
    };
    if (!(await until(timeoutOf(this.hosts.access, ADD_ON_SECONDS), done, 3000)))
      warn?.(`these add-ons have not restarted yet: ${late.map(({ metadata }) => metadata.name).join(", ")}`);
  }

  /** The API server stores an object that it has read with another key even if nothing in it changes. */
  private async rewriteSecrets({ progress }: Run): Promise<void> {
    let count = 0;
    const paths = (await this.kube.listMetadata("/api/v1/secrets")).map(
      ({ namespace, name }) => `/api/v1/namespaces/${namespace}/secrets/${name}`,
    );
    const rewrite = async (path: string): Promise<void> => {
      await this.kube.patch(path, {}).catch((error: unknown) => {
        throw new AdvisedError({
          seen: `${path} can't be written: ${seenIn(error)}. Likely cause: a webhook or policy refuses it`,
          next: "allow the update or delete that Secret, then pulumi up again",
        });
      });
      if (++count % 500 === 0) progress.say(`${count} of ${paths.length} Secrets are written`);
    };
    await inParallel(paths, rewrite, 2);
  }
}

/** The keys in an API server's EncryptionConfiguration, the one for new Secrets first. */
export function encryptionKeysIn(yaml: string): string[] {
  const { resources } = parse(yaml) as {
    resources?: { providers?: { secretbox?: { keys?: { secret?: string }[] } }[] }[];
  };
  const keys = (resources?.[0]?.providers?.[0]?.secretbox?.keys ?? []).flatMap(({ secret }) => secret ?? []);
  if (keys.length === 0) throw new Error("ha/encryption.yaml has no key for Secrets");
  return keys;
}

function isRolledOut({ metadata, spec, status = {} }: Workload): boolean {
  const wanted = status.desiredNumberScheduled ?? spec.replicas ?? 0;
  const counts =
    "desiredNumberScheduled" in status
      ? [status.updatedNumberScheduled, status.numberAvailable]
      : [status.replicas, status.updatedReplicas, status.availableReplicas];
  return (
    status.observedGeneration === metadata.generation && counts.every((count) => (count ?? 0) === wanted)
  );
}
