import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { ProbeClient } from "../../ha/drill/probes/client";
import { startWriter, type Writing } from "../../ha/drill/probes/writer";

// Runs the drills' writer until it is ended, and prints each sample as a line of JSON. ApiWriter starts it in the lab's network.
// usage: writerProcess.ts FILE NAMESPACE RATE VERSION     FILE: client certificate and its key, in PEM

const VIP = "192.168.10.100";

const [, , identity = "", namespace = "", rate = "", version = ""] = process.argv;
const pem = readFileSync(identity);
const client = new ProbeClient({
  address: VIP,
  tls: { cert: pem, key: pem, rejectUnauthorized: false },
  open: (failed) => connect({ host: VIP, port: 6443, noDelay: true }).on("error", failed),
});
const writing: Writing = { namespace, rate: Number(rate), version };
startWriter(client, writing, (sample) => process.stdout.write(`${JSON.stringify(sample)}\n`));
