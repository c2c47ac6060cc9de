import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { OWN_ETC } from "../host/ownEtc";
import type { ScriptResult, TestHost } from "../host/testHost";

export const CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem";
export const SERVING = "/var/lib/kubelet/pki/kubelet-server-current.pem";
export const KUBELET_CONF = "/etc/kubernetes/kubelet.conf";

/** A test host with an /etc of its own, and real certificates. */
export class CertificateHost {
  constructor(readonly host: TestHost) {
    host.fake("systemctl", '[ "$1" != is-enabled ]');
  }

  /** Path on this machine of a file of the host. */
  at(path: string): string {
    return this.host.at(path.startsWith("/etc/") ? `/var/own${path}` : path);
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    writeFileSync(this.at(path), text, { mode: 0o600 });
  }

  run(command: string, input = ""): Promise<ScriptResult> {
    return this.host.inside(["bash", "-c", `${OWN_ETC}\n${command}`], input);
  }

  /** Runs a command that must succeed, and returns its output. */
  async must(command: string, input = ""): Promise<string> {
    const { status, stdout, stderr } = await this.run(`set -e; ${command}`, input);
    assert.equal(status, 0, stderr);
    return stdout;
  }

  /** Makes a CA. @param name its path below /etc/kubernetes/pki */
  async makeCa(name: string, days = 3650): Promise<void> {
    await this.must(
      `mkdir -p /etc/kubernetes/pki/etcd; cd /etc/kubernetes/pki; openssl ecparam -genkey -name prime256v1 -noout >${name}.key
       openssl req -new -key ${name}.key -subj /CN=${name.replace("/", "-")} |
         openssl x509 -req -signkey ${name}.key -days ${days} -extfile <(echo basicConstraints=critical,CA:TRUE) >${name}.crt`,
    );
  }

  /** A certificate of one of this host's CAs, followed by its key. With 0 days it expires at once. */
  issue(ca: string, days: number, extensions = "extendedKeyUsage=clientAuth"): Promise<string> {
    return this.must(
      `cd /etc/kubernetes/pki; openssl ecparam -genkey -name prime256v1 -noout >/run/key
       openssl req -new -key /run/key -subj /CN=old |
         openssl x509 -req -CA ${ca}.crt -CAkey ${ca}.key -set_serial 1 -days ${days} -extfile <(echo '${extensions}')
       cat /run/key`,
    );
  }

  /** Makes this host a node. @param embedded certificate and key inside its kubeconfig, as `kubeadm kubeconfig user` prints it */
  async makeNode(client: string, serving: string, embedded?: string): Promise<void> {
    this.write("/var/lib/kubelet/pki/kubelet-client-first.pem", client);
    this.write(SERVING, serving);
    await this.must(`ln -sf kubelet-client-first.pem ${CLIENT}`);
    const data = Buffer.from(embedded ?? "").toString("base64");
    this.write(KUBELET_CONF, embedded === undefined ? ROTATING : kubeconfig(`-data: ${data}`));
  }

  get kubeletRestarts(): number {
    return this.host.calls("systemctl").filter((call) => call === "restart kubelet").length;
  }
}

function kubeconfig(credentials: string): string {
  return `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://192.0.2.100:6443
  name: lab
kind: Config
users:
- name: system:node:w1
  user:
    client-certificate${credentials}
    client-key${credentials}
`;
}

/** The kubeconfig of a kubelet that uses its rotating file. */
export const ROTATING = kubeconfig(`: ${CLIENT}`);
