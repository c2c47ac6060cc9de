import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { dirname } from "node:path";
import { caIds, encryptionKeyId, keysIn, publicKeyIds } from "../../../components/observe/keys";
import { encryptionConfig } from "../../../components/resources/controlplane/apiFiles";
import { OWN_ETC } from "../host/ownEtc";
import { TestHost } from "../host/testHost";
import { labTool } from "../support/tools";

const [OLD_KEY = "", NEW_KEY = ""] = [7, 8].map((byte) => Buffer.alloc(32, byte).toString("base64"));
const KEYS = "encryptionKey=1,serviceAccountKey=1,clusterCa=1,frontProxyCa=1,etcdCa=1";

const INIT = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: h1, criSocket: "unix:///var/none"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.36.4
encryptionAlgorithm: ECDSA-P256
`;

function newCa(name: string): { pem: string; key: string } {
  const both = execFileSync(
    "openssl",
    [
      ...[
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        `/CN=${name}`,
      ],
      ...["-addext", "keyUsage=critical,keyCertSign", "-keyout", "-"],
    ],
    { stdio: "pipe" },
  ).toString();
  const at = both.indexOf("-----BEGIN CERTIFICATE");
  return { key: both.slice(0, at), pem: both.slice(at) };
}

describe("the files of a control plane node in a rotation, as kubeadm makes them", () => {
  let host: TestHost;
  let kubeadm: string;
  TestHost.each((made) => (host = made));
  before(function () {
    kubeadm = labTool(this, "kubernetes", "kubeadm");
  });

  /** Runs a part of the script, in which no program restarts. */
  const run = async (phase: string, args: readonly string[] = [], input = ""): Promise<string> => {
    const { status, stdout, stderr } = await host.run(
      {
        phase: `${OWN_ETC}
          PATH=${dirname(kubeadm)}:$PATH
          for name in static_pods_end static_pods_start api_started systemctl admin_bind; do eval "$name() { :; }"; done
          ${phase}`,
        shell: [
          "resources/pki/scripts/rotation.sh",
          ...["kubelet-certificate", "rotation"].map((name) => `resources/node/scripts/${name}.sh`),
          ...["keys", "rotation", "admin", "change", "master"].map(
            (name) => `resources/controlplane/scripts/${name}.sh`,
          ),
          "observe/scripts/keys.sh",
        ],
        variables: { ETCD_ENDPOINTS: "" },
      },
      args,
      input,
    );
    assert.equal(status, 0, stderr);
    return stdout;
  };

  it("take the stack's files only with the node's own counters", async () => {
    const verdict = async (noted: string, sent: string): Promise<string> => {
      const note = noted === "" ? 'rm -f "$GENERATIONS"' : `echo ${noted} | put_file "$GENERATIONS" 0600`;
      const files = `secrets=$(printf '%s\\n' "=== /other" x ${sent && `"=== $GENERATIONS" ${sent}`})`;
      const check = "if (same_generations) 4>/dev/null; then echo same >&3; else echo other >&3; fi";
      return (await run(`${note}; ${files}; ${check}`)).trim();
    };
    assert.equal(await verdict("", ""), "same");
    assert.equal(await verdict("admin=1", "admin=1"), "same");
    assert.equal(await verdict("", "admin=1"), "other");
    assert.equal(await verdict("admin=1", ""), "other");
  });

  it("pass through trust, sign and drop, and clients of the old CA verify the API server until the drop", async () => {
    const cas = { clusterCa: newCa("a"), frontProxyCa: newCa("b"), etcdCa: newCa("c") };
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const serviceAccountKey = {
      pem: publicKey.export({ type: "spki", format: "pem" }).toString(),
      key: privateKey.export({ type: "sec1", format: "pem" }).toString(),
    };
    const ids = {
      encryptionKey: encryptionKeyId(NEW_KEY),
      serviceAccountKey: publicKeyIds(serviceAccountKey.pem)[0],
      ...Object.fromEntries(Object.entries(cas).map(([key, { pem }]) => [key, caIds(pem)[0]])),
    };
    host.write("/var/init.yaml", INIT);
    host.write("/var/encryption.yaml", encryptionConfig([OLD_KEY]));
    host.write("/var/new-ca.crt", cas.clusterCa.pem);
    await run(`install -D -t /etc/kubernetes/ha /var/{init,encryption}.yaml
      for phase in "certs all" "kubeconfig all" "control-plane controller-manager"; do kubeadm init phase $phase --config /var/init.yaml; done
      cp $PKI/ca.crt /var/old-ca.crt
      : >$STATE_DIR/built`);

    const stage = async (name: string, keys: readonly string[]) => {
      const files = Object.entries({ ...cas, serviceAccountKey }).flatMap(([key, pair]) =>
        Object.entries(pair).map(([extension, text]) => [`${key}.${extension}`, text]),
      );
      const input = [...files, ["encryption.yaml", encryptionConfig(keys)]]
        .map(([file, text]) => `=== /run/ha-kubernetes-rotation/${file}\n${text}`)
        .join("");
      const said = await run(
        `phase_rotate
        for ca in old new; do
          ! openssl verify -CAfile /var/$ca-ca.crt -untrusted $PKI/apiserver.crt $PKI/apiserver.crt || echo "verifies=$ca" >&3
        done
        echo "signers=$(grep -c BEGIN "$(sed -n 's/.*--cluster-signing-cert-file=//p' /etc/kubernetes/manifests/kube-controller-manager.yaml)")" >&3
        echo "kubeconfig=$(sed -n 's/^ *certificate-authority-data: //p' $ADMIN | base64 -d | grep -c BEGIN)" >&3
        openssl verify -CAfile $PKI/etcd/ca.crt $PKI/etcd/{server,peer,healthcheck-client}.crt $PKI/apiserver-etcd-client.crt
        tell_keys master >&3`,
        [`stage=${name}`, `keys=${KEYS}`],
        input,
      );
      const seen = keysIn(said);
      const places = Object.entries(ids).map(([key, id]) =>
        seen[key as keyof typeof seen]?.trusted.map((one) => (one === id ? "new" : "old")).join(" "),
      );
      return [...(said.match(/^(verifies|signers|kubeconfig)=\w+$/gm) ?? []), ...new Set(places)].join(", ");
    };
    assert.equal(await stage("trust", [OLD_KEY, NEW_KEY]), "verifies=old, signers=1, kubeconfig=2, old new");
    // As after a killed run, too.
    for (let i = 0; i < 2; i++)
      assert.equal(
        await stage("sign", [NEW_KEY, OLD_KEY]),
        "verifies=old, verifies=new, signers=1, kubeconfig=2, new old",
      );
    assert.equal(
      await stage("drop", [NEW_KEY, OLD_KEY]),
      "verifies=new, signers=1, kubeconfig=1, new old, new",
    );

    const admin = keysIn(
      await run(
        "phase_rotate; kubeadm certs renew admin.conf --config /var/init.yaml; tell_keys master >&3",
        ["stage=sign", "keys=admin=2"],
      ),
    ).admin;
    assert.deepEqual(admin, { trusted: ["2"], uses: [], generation: 2, stage: "done" });
  });
});
