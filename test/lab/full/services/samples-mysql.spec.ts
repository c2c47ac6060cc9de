import { strict as assert } from "node:assert";
import * as hosts from "../../../../lab/hosts/hosts";
import { execInClient, CLIENT_CPU } from "../../support/client";
import { onServer, setPrimary, SQL_CLIENT } from "../../support/mysql";
import { withCluster } from "../../support/cluster";
import { apply, kubectl, kubectlOnM1, createNamespace, waitFor } from "../../support/kubectl";
import { assertUpChangesNothing, lab, progress, up } from "../../support/lab";
import { WITH_SAMPLES } from "../../support/samples";
import { eventually, scaled, sleep } from "../../support/timeouts";

const SERVERS = ["mysql-0", "mysql-1", "mysql-2"];
const ALLOWED = "mysql-clients";
const FORBIDDEN = "mysql-strangers";

/** Node of a server's pod. */
function nodeOf(server: string): Promise<string> {
  return kubectl("-n", "mysql", "get", "pod", server, "-o", "jsonpath={.spec.nodeName}");
}

/** Command of a client that connects as the application's user; its timeouts allow for a machine that stands still for two seconds. */
const client = (service: string) =>
  `timeout 10 ${SQL_CLIENT} --defaults-file=/etc/client/app.cnf --connect-timeout=5 --host=${service}.mysql.svc.cluster.local -N -B`;

/** Runs a statement in a client of the allowed namespace. */
function sql(from: string, service: string, statement: string): Promise<string> {
  return execInClient(from, `${client(service)} -e "${statement}"`, ALLOWED);
}

/** Promotes a server to the primary as an operator does: by the config and `up`. */
async function promote(primary: string): Promise<void> {
  await setPrimary(primary);
  await up();
}

/**
 * Waits until all three servers are ready and `also` succeeds, because a pod still counts as ready until its next readiness probe. A server
 * that asks to be rebuilt, because it has commits that were never acknowledged, is rebuilt as the docs describe.
 */
async function allReady(seconds: number, also?: () => Promise<void>): Promise<void> {
  await eventually(seconds, async () => {
    for (const server of SERVERS) {
      const log = await kubectl("-n", "mysql", "logs", server, "-c", "role", "--tail=1");
      if (log.includes("next: rebuild this server")) {
        progress.say(`${server} is rebuilt: ${log.trim()}`);
        await kubectl("-n", "mysql", "delete", "pvc", `data-${server}`, "--wait=false");
        await kubectl("-n", "mysql", "delete", "pod", server, "--wait=false");
      }
    }
    const ready = await kubectl(
      "-n",
      "mysql",
      "get",
      "statefulset",
      "mysql",
      "-o",
      "jsonpath={.status.readyReplicas}",
    );
    assert.equal(ready, "3");
    await also?.();
  });
}

/**
 * Reads from the database up to 10 times a second, each time on a new connection. Returns a function that ends the reads, after at least
 * {@link MIN_READS}, and returns the number of answers and the errors of failed reads.
 */
function readContinuously(from: string): () => Promise<{ answered: number; failures: string[] }> {
  const loop = `
    answered=0 asked=0 end=$(($(date +%s) + ${scaled(MAX_READ_SECONDS)}))
    while { [ ! -e /tmp/enough ] || [ "$asked" -le ${MIN_READS} ]; } && [ "$(date +%s)" -lt "$end" ]; do
      asked=$((asked + 1))
      began=$(date +%T.%3N)
      if said=$(${client("mysql-read")} -e 'SELECT COUNT(*) FROM app.numbers' 2>&1); then
        answered=$((answered + 1))
      else
        echo "$began, exit code $?, until $(date +%T.%3N), load $(</proc/loadavg): $said"
      fi
      sleep 0.08
    done
    echo "$answered"`;
  const output = execInClient(from, loop, ALLOWED);
  return async () => {
    await execInClient(from, "touch /tmp/enough", ALLOWED);
    const lines = (await output).trim().split("\n");
    return { answered: Number(lines.pop()), failures: lines };
  };
}

/** Seconds after which the reads end even if the test was killed. A drain and the restart of its pods take at most 6 minutes. */
const MAX_READ_SECONDS = 900;

/** Lowest number of reads while a worker is drained. */
const MIN_READS = 100;

/** Number of the first row that is written before the loss of the primary's host. */
const FIRST_ROW = 1000;

/** Lowest number of rows that are acknowledged before that loss. */
const MIN_ROWS = 20;

/** Writes rows until one fails after {@link MIN_ROWS} acknowledged ones; returns the numbers of the acknowledged rows. */
async function writeUntilFailure(from: string, first: number): Promise<number[]> {
  const loop = `
    i=${first} acknowledged=0
    while
      if ${client("mysql-primary")} -e "INSERT INTO app.numbers VALUES ($i)" 2>/dev/null; then
        echo $i
        acknowledged=$((acknowledged + 1))
      else
        [ "$acknowledged" -le ${MIN_ROWS} ]
      fi
    do i=$((i + 1)); done`;
  return (await execInClient(from, loop, ALLOWED)).trim().split("\n").map(Number);
}

/** With MySQL's image in this directory the sample runs MySQL, in a cluster of its own, and else MariaDB. */
const { LAB_IMAGES: images } = process.env;

describe("mysql", () => {
  withCluster(images ? { ...WITH_SAMPLES, images } : WITH_SAMPLES);

  before(async () => {
    // An earlier test may just have drained a worker.
    await allReady(180);
    const secret = await kubectl("-n", "mysql", "get", "secret", "mysql", "-o", "jsonpath={.data.app\\.cnf}");
    const image = await kubectl(
      ...["-n", "mysql", "get", "pod", "mysql-0", "-o", "jsonpath={.spec.containers[0].image}"],
    );
    progress.say(`the servers run ${await onServer("mysql-0", "SELECT VERSION()")}`);
    const nodes = await Promise.all(SERVERS.map(nodeOf));
    await createNamespace(ALLOWED, { "ha-kubernetes/mysql-client": "true" });
    await createNamespace(FORBIDDEN);
    const secrets = [ALLOWED, FORBIDDEN].map(
      (namespace) =>
        `{apiVersion: v1, kind: Secret, metadata: {name: client, namespace: ${namespace}}, data: {app.cnf: ${secret}}}`,
    );
    // Each client runs on the node of a server, where the image already is.
    const clients = SERVERS.map((server, i) =>
      clientPod(`by-${server}`, server === "mysql-1" ? FORBIDDEN : ALLOWED, nodes[i] ?? "", image),
    );
    await apply([...secrets, ...clients].join("\n---\n"));
    for (const namespace of [ALLOWED, FORBIDDEN])
      await waitFor(180, "-n", namespace, "--for=condition=Ready", "pod", "--all");
    // A node accepts a new client only after its network policy has been updated with the client's address.
    await eventually(60, () => sql("by-mysql-0", "mysql-primary", "SELECT 1"));
  });
  after(async () => {
    for (const namespace of [ALLOWED, FORBIDDEN])
      await kubectl("delete", "namespace", namespace, "--wait=false", "--ignore-not-found");
  });

  it("runs on three hosts, and replicates writes on the primary to both replicas", async () => {
    assert.equal(new Set(await Promise.all(SERVERS.map(nodeOf))).size, 3);
    assert.match(
      await kubectl("-n", "mysql", "get", "job", "mysql-promote-mysql-0", "--no-headers"),
      /Complete +1\/1/,
    );
    await sql(
      "by-mysql-0",
      "mysql-primary",
      "DROP TABLE IF EXISTS app.numbers; CREATE TABLE app.numbers (n INT PRIMARY KEY); INSERT INTO app.numbers VALUES (1)",
    );
    assert.deepEqual(
      await Promise.all(
        SERVERS.map(async (server) => (await onServer(server, "SELECT @@server_id, @@read_only")).trim()),
      ),
      ["100\t0", "101\t1", "102\t1"],
    );
    for (const server of ["mysql-1", "mysql-2"])
      await eventually(10, async () =>
        assert.equal((await onServer(server, "SELECT n FROM app.numbers")).trim(), "1"),
      );
    assert.equal(
      (await onServer("mysql-0", "SHOW STATUS LIKE 'rpl_semi_sync_%_clients'")).trim().split("\t")[1],
      "2",
    );
  });

  it("refuses clients in namespaces without its label", async () => {
    await assert.rejects(
      execInClient("by-mysql-1", `${client("mysql-primary")} -e 'SELECT 1'`, FORBIDDEN),
      /Can't connect|timed out|exit code 124/,
    );
  });

  it("answers every read while the worker of a replica is drained", async () => {
    const stop = readContinuously("by-mysql-2");
    await sleep(3000);
    const node = await nodeOf("mysql-1");
    // The format in which the client prints the time of a failed read.
    const clock = () => new Date().toISOString().slice(11, 19);
    const from = clock();
    try {
      await kubectlOnM1(
        ...["drain", node, `--timeout=${scaled(150)}s`, "--force"],
        ...["--ignore-daemonsets", "--delete-emptydir-data"],
      );
      await sql("by-mysql-2", "mysql-primary", "INSERT INTO app.numbers VALUES (2)");
    } finally {
      await kubectl("uncordon", node);
    }
    await allReady(180);
    const until = clock();
    const { answered, failures } = await stop();
    progress.say(
      `while ${node} was drained, ${from} to ${until}: ${answered} reads answered, ${failures.length} failed`,
    );
    assert.deepEqual(failures, []);
    assert(answered > MIN_READS, `only ${answered} answers`);
  });

  it("has all acknowledged commits after the loss of the primary's host and the promotion of a replica", async () => {
    const node = await nodeOf("mysql-0");
    const written = writeUntilFailure("by-mysql-2", FIRST_ROW);
    const count = `SELECT COUNT(*) FROM app.numbers WHERE n >= ${FIRST_ROW}`;
    // The server may have one row more than the client knows of.
    await eventually(300, async () => assert(Number(await onServer("mysql-0", count)) > MIN_ROWS + 1));
    await hosts.kill(lab, node);
    const acknowledged = await written;
    assert(acknowledged.length > MIN_ROWS, `only ${acknowledged.length} rows were acknowledged`);
    const from = Date.now();
    await promote("mysql-1");
    progress.say(
      `mysql-1 promoted in ${((Date.now() - from) / 1000).toFixed(1)} s, ${acknowledged.length} rows were acknowledged`,
    );
    await eventually(30, () =>
      sql("by-mysql-2", "mysql-primary", "INSERT IGNORE INTO app.numbers VALUES (500000)"),
    );
    const existing = new Set(
      (await sql("by-mysql-2", "mysql-primary", "SELECT n FROM app.numbers")).split("\n").map(Number),
    );
    assert.deepEqual(
      acknowledged.filter((row) => !existing.has(row)),
      [],
    );
    await hosts.start(lab, node);
    await waitFor(180, "--for=condition=Ready", `node/${node}`);
    await allReady(300, async () =>
      assert.equal(
        (await onServer("mysql-0", "SELECT @@read_only, MAX(n) FROM app.numbers")).trim(),
        "1\t500000",
      ),
    );
    await assertUpChangesNothing();
  });

  it("rebuilds a server whose volume was deleted, as the docs describe", async () => {
    const before = await kubectl(
      "-n",
      "mysql",
      "get",
      "pvc",
      "data-mysql-2",
      "-o",
      "jsonpath={.metadata.uid}",
    );
    await kubectl("-n", "mysql", "delete", "pvc", "data-mysql-2", "--wait=false");
    await kubectl("--request-timeout=0", "-n", "mysql", "delete", "pod", "mysql-2");
    await allReady(180);
    assert.notEqual(
      await kubectl("-n", "mysql", "get", "pvc", "data-mysql-2", "-o", "jsonpath={.metadata.uid}"),
      before,
    );
    assert.equal((await onServer("mysql-2", "SELECT MAX(n) FROM app.numbers")).trim(), "500000");
  });

  it("can promote the first primary again while all servers run", async () => {
    await promote("mysql-0");
    await eventually(30, () =>
      sql("by-mysql-2", "mysql-primary", "INSERT IGNORE INTO app.numbers VALUES (500001)"),
    );
    assert.equal((await onServer("mysql-0", "SELECT @@read_only")).trim(), "0");
    await allReady(60);
    await sql("by-mysql-2", "mysql-primary", "DROP TABLE app.numbers");
  });
});

/** The manifest of a pod with the database's client on a node. */
function clientPod(name: string, namespace: string, node: string, image: string): string {
  return `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  nodeName: ${node}
  securityContext: {runAsNonRoot: true, runAsUser: 999, fsGroup: 999, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: client
      image: ${image}
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      resources: {requests: {cpu: ${CLIENT_CPU}, memory: 16Mi}, limits: {memory: 128Mi}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: client, mountPath: /etc/client}, {name: tmp, mountPath: /tmp}]
  volumes: [{name: client, secret: {secretName: client, defaultMode: 0440}}, {name: tmp, emptyDir: {}}]`;
}
