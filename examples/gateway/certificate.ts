import type * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";

const KEY = { algorithm: "ECDSA", ecdsaCurve: "P256" };
const DAYS = 24;

/** Makes a CA and a certificate of it, which a `pulumi up` in its last 90 days renews; returns them in PEM. */
export function certificateFor(hostname: string): Record<"ca" | "cert" | "key", pulumi.Output<string>> {
  const caKey = new tls.PrivateKey("ca", KEY);
  const ca = new tls.SelfSignedCert("ca", {
    privateKeyPem: caKey.privateKeyPem,
    subject: { commonName: "gateway-ca" },
    isCaCertificate: true,
    setSubjectKeyId: true,
    allowedUses: ["cert_signing"],
    validityPeriodHours: 3650 * DAYS,
  });
  const key = new tls.PrivateKey("web", KEY);
  const request = new tls.CertRequest("web", {
    privateKeyPem: key.privateKeyPem,
    subject: { commonName: hostname },
    dnsNames: [hostname],
  });
  const cert = new tls.LocallySignedCert("web", {
    caCertPem: ca.certPem,
    caPrivateKeyPem: caKey.privateKeyPem,
    certRequestPem: request.certRequestPem,
    allowedUses: ["digital_signature", "server_auth"],
    validityPeriodHours: 365 * DAYS,
    earlyRenewalHours: 90 * DAYS,
  });
  return { ca: ca.certPem, cert: cert.certPem, key: key.privateKeyPem };
}
