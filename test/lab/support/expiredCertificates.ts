import { runOn } from "./lab";

/** Shell function for a master, which has the CAs: `copy` signs a copy of a certificate that ends at another time, as `date -d` reads it. */
const signUntil = (end: string) => `
set -eu
end=$(date -u -d "${end}" +%Y%m%d%H%M%SZ)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
: >"$folder/index"
cat >"$folder/ca.cnf" <<CONFIG
[ca]
default_ca = own
[own]
database = $folder/index
new_certs_dir = $folder
rand_serial = yes
default_md = sha256
policy = names
copy_extensions = copyall
unique_subject = no
[names]
organizationName = optional
commonName = supplied
CONFIG
# copy CERTIFICATE KEY CA: prints the copy.
copy() {
  openssl x509 -x509toreq -copy_extensions copyall -in "$1" -signkey "$2" -out "$folder/request"
  openssl ca -batch -notext -config "$folder/ca.cnf" -cert "$3.crt" -keyfile "$3.key" -startdate 20250101000000Z \\
    -enddate "$end" -in "$folder/request" -out "$folder/new"
  cat "$folder/new"
}
cd /etc/kubernetes
`;

/** Replaces all certificates of kubeadm on a master by expired ones, and restarts its control plane to read them. */
export function expireCertificates(master: string): Promise<void> {
  return endCertificates(master, "yesterday");
}

/** Replaces all certificates of kubeadm on a master by copies that end at another time, and restarts its control plane to read them. */
export async function endCertificates(master: string, end: string): Promise<void> {
  await runOn(master, `${endFiles(end)}\nfor name in $programs; do pkill -x "$name"; done`);
}

/** Replaces all certificates of kubeadm on a master by expired ones, which its control plane reads at its next start. */
export async function expireCertificateFiles(master: string): Promise<void> {
  await runOn(master, endFiles("yesterday"));
}

/** Shell that replaces kubeadm's certificates, and sets `programs` to those that read them. */
function endFiles(end: string): string {
  return `${signUntil(end)}
    pairs="apiserver=ca apiserver-kubelet-client=ca front-proxy-client=front-proxy-ca"
    programs="kube-apiserver kube-scheduler kube-controller"
    if [ -e pki/etcd/server.crt ]; then
      for name in apiserver-etcd-client etcd/server etcd/peer etcd/healthcheck-client; do pairs="$pairs $name=etcd/ca"; done
      programs="etcd $programs"
    fi
    for pair in $pairs; do
      name=\${pair%=*}
      copy "pki/$name.crt" "pki/$name.key" "pki/\${pair#*=}" >"$folder/crt"
      cp "$folder/crt" "pki/$name.crt"
    done
    for file in admin controller-manager scheduler; do
      old=$(sed -n 's/.*client-certificate-data: *//p' "$file.conf")
      base64 -d <<<"$old" >"$folder/crt"
      sed -n 's/.*client-key-data: *//p' "$file.conf" | base64 -d >"$folder/key"
      sed -i "s|$old|$(copy "$folder/crt" "$folder/key" pki/ca | base64 -w 0)|" "$file.conf"
    done`;
}

/** A copy of a certificate of the cluster's CA that has expired, followed by its key. @param pem the certificate and its key */
export function expiredCopy(pem: string): Promise<string> {
  return runOn(
    "m1",
    `${signUntil("yesterday")}
    cat >"$folder/old" <<'PEM'
${pem}
PEM
    copy "$folder/old" "$folder/old" pki/ca
    openssl pkey -in "$folder/old"`,
  );
}

/** Replaces a certificate of a node's kubelet by an expired one, which the kubelet reads at its next start. */
export async function expireKubeletFile(node: string, kind: "client" | "server"): Promise<void> {
  const file = `/var/lib/kubelet/pki/kubelet-${kind}-current.pem`;
  const expired = await expiredCopy(await runOn(node, `cat ${file}`));
  await runOn(node, `cat >"$(readlink -f ${file})" <<'PEM'\n${expired}\nPEM`);
}

/** Replaces the client certificate of a node's kubelet by an expired one, and restarts it. */
export async function expireKubeletCertificate(node: string): Promise<void> {
  await expireKubeletFile(node, "client");
  await runOn(node, "systemctl restart kubelet || true");
}
