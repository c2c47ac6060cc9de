import { X509Certificate } from "node:crypto";
import type { ValueError } from "../problems";

/** Validates certificates in PEM. `block` is how a block of lines begins at that key, for the advice. */
export function checkCertificates(text: string, block = "caCert: |"): ValueError | undefined {
  if (text.includes("PRIVATE KEY")) {
    return {
      message: "holds a private key where certificates are needed",
      cure: "treat that key as leaked, and write the CA's certificate alone",
    };
  }
  const blocks = certificatesIn(text);
  return blocks.length > 0 && blocks.every(isCertificate)
    ? undefined
    : {
        message: "is not a certificate in PEM",
        cure: `write it as a block of lines (${block}) from BEGIN CERTIFICATE to END CERTIFICATE`,
      };
}

/** The certificates in a text, each in PEM. */
export function certificatesIn(text: string): string[] {
  return text.replaceAll("\r", "").match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g) ?? [];
}

function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).ca;
  } catch {
    return false;
  }
}
