import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "commander";
import type { ClusterKeys } from "../../components/resources/pki/clusterKeys";
import { generationsIn } from "../../components/spec/rotation";
import { certificatesIn } from "../../components/spec/validators/certificates";
import { encryptionKeysIn } from "../../components/steps/rotationOperations";
import { messageOf } from "../shared/errors";
import { withProgress } from "../shared/progress";
import { Remote } from "../../components/host/remote";
import { clusterOf, readConfig, sshKeyOf, writeSecret, type StackSelection } from "../shared/stack";

/** Folder of a master with the cluster's keys. */
const FOLDER = "/etc/kubernetes";

interface Options {
  readonly from?: string;
}

/** Adds `ha adopt`, which copies the keys of a running cluster into a new stack after the old stack's state was lost. */
export function addAdopt(program: Command): void {
  program
    .command("adopt")
    .description(
      "copy the keys of a running cluster into a new stack, after the old stack's state was lost; pulumi up then manages the cluster",
    )
    .option(
      "--from <directory>",
      "copy of a control plane node's /etc/kubernetes, such as the one in the etcd backup; default: read the keys from a running node",
    )
    .addHelpText(
      "after",
      `
Use the config of the lost stack: it has the hosts and their ssh settings. Nothing changes on any host.
The keys are written into the config as the secret adoptedKeys, and must stay there.

Examples:
  $ pulumi stack init prod && ha adopt
  $ ha adopt --from ./keys/etc/kubernetes`,
    )
    .action(async ({ from }: Options, command: Command) => {
      const stack = command.optsWithGlobals<StackSelection>();
      await withProgress(async (progress) => {
        const keys = await progress.stage("read the cluster's keys", () =>
          from === undefined ? keysOfMaster(stack) : keysOf((file) => readFile(join(from, file), "utf8")),
        );
        await progress.stage("write them into the stack's config", () =>
          writeSecret("ha-kubernetes:adoptedKeys", JSON.stringify(keys), stack),
        );
        progress.say(
          "the stack's config now has the cluster's keys. Next: read docs/operations/interrupted-up.md, which tells what to check before pulumi up",
        );
      });
    });
}

/** Reads the keys from the first master that has all of them. */
async function keysOfMaster(stack: StackSelection): Promise<ClusterKeys> {
  const config = await readConfig(stack);
  const cluster = clusterOf(config);
  const sshKey = sshKeyOf(config, cluster);
  const reasons: string[] = [];
  for (const host of cluster.hosts.masters) {
    const remote = new Remote(host, sshKey);
    try {
      requireFirstName(cluster.name, await remote.run(`cat ${FOLDER}/ha/init.yaml || true`));
      return await keysOf(async (file) => `${await remote.run(`LC_ALL=C cat ${FOLDER}/${file}`)}\n`);
    } catch (error) {
      if (error instanceof OtherNameError) throw error;
      reasons.push(messageOf(error));
    } finally {
      remote.close();
    }
  }
  throw new Error(
    `the cluster's keys can't be read from any control plane node:\n${reasons.join("\n")}\nNext: take them from the backup, see docs/operations/interrupted-up.md`,
  );
}

class OtherNameError extends Error {}

/** @throws if kubeadm's configuration has another name: the nodes would refuse the config's, after Pulumi has named resources by it */
export function requireFirstName(name: string, kubeadmConfig: string): void {
  const [, first = name] = /^clusterName: "?([^"\s]+)/m.exec(kubeadmConfig) ?? [];
  if (first !== name)
    throw new OtherNameError(
      `the cluster was built as ${first}, and the config says ${name}. Next: write name: ${first}, then ha adopt and pulumi up; rename it after that`,
    );
}

/** Reads the keys from a master's files. @param read returns a file's text, by its path below /etc/kubernetes */
export async function keysOf(read: (file: string) => Promise<string>): Promise<ClusterKeys> {
  const generations = generationsIn(await read("ha/generations").catch(unlessMissing));
  const rotated = Object.keys(generations).length > 0;
  const ca = async (name: string): Promise<ClusterKeys["clusterCa"]> => ({
    certPem: signerIn(await read(`pki/${name}.crt`)),
    keyPem: await read(`pki/${name}.key`),
  });
  return {
    clusterCa: await ca("ca"),
    frontProxyCa: await ca("front-proxy-ca"),
    etcdCa: await ca("etcd/ca"),
    serviceAccountKey: await read("pki/sa.key"),
    encryptionKeys: encryptionKeysIn(await read("ha/encryption.yaml")),
    clusterId: (await read("ha/cluster-id")).trim(),
    ...(rotated && { generations }),
  };
}

/** The CA that signs, with its issuers. In an unfinished rotation the file also has the other CA, after that one. */
function signerIn(trusted: string): string {
  const all = certificatesIn(trusted);
  const chain = all.filter(
    (pem, i) => i === 0 || new X509Certificate(all[i - 1] ?? "").verify(new X509Certificate(pem).publicKey),
  );
  return chain.length === all.length ? trusted : `${chain.join("\n")}\n`;
}

/** A cluster that has never replaced a key lacks the file. After any other error the keys would count as the first ones. */
function unlessMissing(error: unknown): string {
  if (/no such file/i.test(messageOf(error))) return "";
  throw error;
}
