import { createPublicKey } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import * as tls from "@pulumi/tls";
import { CA_HOURS, LEAF } from "./validity";

/** A private key and its certificate, both PEM; the key is a secret. */
export interface KeyPair {
  certPem: pulumi.Output<string>;
  keyPem: pulumi.Output<string>;
}

/** A certificate that Pulumi renews, with its key. */
export interface RenewedPair extends KeyPair {
  /** End of the certificate's validity, as in RFC 3339. */
  validUntil: pulumi.Output<string>;
}

/** A certificate authority. Signer and trusted certificates are two values, so that clients can trust an old and a new CA at the same time. */
export interface Authority {
  /** Key and certificate that sign new certificates. */
  signer: KeyPair;
  /** CA certificates that clients and servers trust, PEM; the signer's is the first one. */
  trusted: pulumi.Output<string>;
}

/** A certificate authority as the package returns it: also its signer's key pair. */
export interface SigningAuthority extends Authority {
  /** @deprecated Use `trusted` to verify certificates, or `signer.certPem` to sign them. */
  certPem: pulumi.Output<string>;
  /** @deprecated Use `signer.keyPem`. */
  keyPem: pulumi.Output<string>;
}

/** A CA that the operator already has. */
export interface ExistingCa {
  certPem: pulumi.Input<string>;
  keyPem: pulumi.Input<string>;
}

/** ECDSA P-256, as kubeadm's `ECDSA-P256`; a TLS handshake takes a tenth of RSA's processor time. */
const KEY = { algorithm: "ECDSA", ecdsaCurve: "P256" };

/** Makes a self-signed CA, or takes the operator's own. */
export function certificateAuthority(
  name: string,
  commonName: string,
  parent: pulumi.Resource,
  existing?: ExistingCa,
): SigningAuthority {
  const signer = existing
    ? { certPem: pulumi.output(existing.certPem), keyPem: pulumi.secret(existing.keyPem) }
    : selfSigned(name, commonName, parent);
  return { ...signer, signer, trusted: signer.certPem };
}

function selfSigned(name: string, commonName: string, parent: pulumi.Resource): KeyPair {
  const key = new tls.PrivateKey(name, KEY, { parent });
  const cert = new tls.SelfSignedCert(
    name,
    {
      privateKeyPem: key.privateKeyPem,
      subject: { commonName },
      isCaCertificate: true,
      setSubjectKeyId: true,
      allowedUses: ["cert_signing", "crl_signing", "digital_signature"],
      validityPeriodHours: CA_HOURS,
    },
    { parent },
  );
  return { certPem: cert.certPem, keyPem: key.privateKeyPem };
}

/** Subject and use of a certificate. */
export interface LeafArgs {
  commonName: string;
  organization?: string;
  /** Names of a server; its addresses are in `ipAddresses`. */
  dnsNames?: string[];
  ipAddresses?: string[];
  uses: ("server" | "client")[];
  /** Uses an Ed25519 key, which is smaller; only for certificates that Go and OpenSSL read. */
  small?: boolean;
}

/** Issues a certificate with a key of its own. */
export function issue(
  name: string,
  ca: Authority | KeyPair,
  args: LeafArgs,
  parent: pulumi.Resource,
): RenewedPair {
  const signer = "signer" in ca ? ca.signer : ca;
  const key = new tls.PrivateKey(name, args.small ? { algorithm: "ED25519" } : KEY, { parent });
  const request = new tls.CertRequest(
    name,
    {
      privateKeyPem: key.privateKeyPem,
      subject: { commonName: args.commonName, organization: args.organization },
      dnsNames: args.dnsNames,
      ipAddresses: args.ipAddresses,
    },
    { parent },
  );
  const cert = new tls.LocallySignedCert(
    name,
    {
      caCertPem: signer.certPem,
      caPrivateKeyPem: signer.keyPem,
      certRequestPem: request.certRequestPem,
      allowedUses: ["digital_signature", ...args.uses.map((use) => `${use}_auth`)],
      ...LEAF,
    },
    { parent },
  );
  return { certPem: cert.certPem, keyPem: key.privateKeyPem, validUntil: cert.validityEndTime };
}

/** Makes the key pair that signs service account tokens, or takes the one of a living cluster. */
export function signingKey(name: string, parent: pulumi.Resource, existing?: pulumi.Input<string>) {
  if (existing !== undefined) {
    const keyPem = pulumi.secret(existing);
    const publicPem = keyPem.apply((pem) =>
      createPublicKey(pem).export({ type: "spki", format: "pem" }).toString(),
    );
    return { publicPem: pulumi.unsecret(publicPem), keyPem };
  }
  const key = new tls.PrivateKey(name, KEY, { parent });
  return { publicPem: key.publicKeyPem, keyPem: key.privateKeyPem };
}

/** Makes a key that encrypts Secrets: 32 random bytes in base64. */
export function encryptionKey(name: string, parent: pulumi.Resource): pulumi.Output<string> {
  // The 32 characters of the password are the key. RandomBytes would store its secret in plain text, as the resource's id.
  const { result } = new random.RandomPassword(name, { length: 32, special: false }, { parent });
  return result.apply((password) => Buffer.from(password, "ascii").toString("base64"));
}
