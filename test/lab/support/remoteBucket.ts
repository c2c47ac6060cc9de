import { randomBytes } from "node:crypto";
import { mkdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { answersInNetns, startInNetns, waitForAnswer } from "../../../lab/netnsServer";
import { BUNDLE_SERVER } from "../../../lab/lab";
import { run } from "../../../lab/run";
import { writeStoreConfig, type RemoteStore } from "./remoteStore";
import { lab } from "./lab";

const ADDRESS = `${BUNDLE_SERVER.address}:9443`;
const BUCKET = "copies";
const PREFIX = "etcd/lab";

/** Folder of the object store on this machine; each folder in `data` is a bucket. */
const FOLDER = join(lab.dir, "etcd-copies");
const CA = join(FOLDER, "ca.crt");

const keys = {
  etcdAccessKey: randomBytes(10).toString("hex"),
  etcdSecretKey: randomBytes(24).toString("hex"),
};
let server: number | undefined;

/** A bucket of an object store whose certificate is signed by a CA of its own. */
export const REMOTE_BUCKET: RemoteStore = {
  configure: async () => {
    await rm(FOLDER, { recursive: true, force: true });
    await mkdir(join(FOLDER, "data", BUCKET), { recursive: true, mode: 0o700 });
    await mkdir(join(FOLDER, "metadata"));
    await makeCertificate();
    await start();
    const s3 = {
      url: `https://${ADDRESS}`,
      bucket: BUCKET,
      prefix: PREFIX,
      accessKeySecret: "etcdAccessKey",
      secretKeySecret: "etcdSecretKey",
      caCert: await readFile(CA, "utf8"),
    };
    return writeStoreConfig({ s3 }, keys);
  },
  stop: async () => {
    if (server !== undefined) process.kill(server);
  },
  start,
  runInFolder: (command) => run("bash", ["-c", command], { cwd: join(FOLDER, "data", BUCKET, PREFIX) }),
};

async function start(): Promise<void> {
  const program = join(await run("bash", [join(lab.root, "lab/tools/build.sh"), "versitygw"]), "versitygw");
  const tls = ["--cert", join(FOLDER, "server.crt"), "--key", join(FOLDER, "server.key")];
  // Metadata of objects goes into a folder, because not every file system has extended attributes.
  const folders = ["posix", "--sidecar", join(FOLDER, "metadata"), join(FOLDER, "data")];
  server = startInNetns(lab, program, ["--port", ADDRESS, "--quiet", ...tls, ...folders], {
    ...process.env,
    ROOT_ACCESS_KEY_ID: keys.etcdAccessKey,
    ROOT_SECRET_ACCESS_KEY: keys.etcdSecretKey,
  });
  await waitForAnswer(`the bucket at ${ADDRESS}`, () =>
    answersInNetns(lab, ["-sS", "-o", "/dev/null", "--cacert", CA, `https://${ADDRESS}/`]),
  );
}

/** Creates the CA and the server's certificate. */
async function makeCertificate(): Promise<void> {
  const make = (name: string, ...more: string[]) =>
    run("openssl", [
      ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30"],
      ...["-subj", `/CN=lab's ${name}`, "-keyout", join(FOLDER, `${name}.key`)],
      ...["-out", join(FOLDER, `${name}.crt`), ...more],
    ]);
  await make("ca");
  await make(
    ...["server", "-CA", CA, "-CAkey", join(FOLDER, "ca.key")],
    ...[
      "-addext",
      `subjectAltName=IP:${BUNDLE_SERVER.address}`,
      "-addext",
      "basicConstraints=critical,CA:FALSE",
    ],
  );
}
