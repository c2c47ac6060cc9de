import { X509Certificate } from "node:crypto";
import { join } from "node:path";

/** Shell file with `certificates_here`. */
export const CERTIFICATES_SCRIPT = join(__dirname, "scripts/certificates.sh");

/** A certificate on a host, with its remaining days. */
export interface Certificate {
  readonly file: string;
  readonly days: number;
}

/** Reads the output of `certificates_here`. */
export function certificatesIn(output: string): Certificate[] {
  return [...output.matchAll(/^certificate\t(.*)\t(\d+)\t(.*)$/gm)].flatMap(([, file = "", now, data = ""]) =>
    certificateOf(file, Buffer.from(data, "base64"), Number(now) * 1000),
  );
}

/** None if the data, PEM or DER, is no certificate. */
export function certificateOf(file: string, data: Buffer | string, now: number): Certificate[] {
  try {
    return [{ file, days: Math.trunc((Date.parse(new X509Certificate(data).validTo) - now) / 86_400_000) }];
  } catch {
    return [];
  }
}
