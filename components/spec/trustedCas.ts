import { z } from "zod";
import { about, text } from "./schemaHelpers";
import { certificatesIn, checkCertificates } from "./validators/certificates";

/** Key `trustedCas`; each item of the result is one certificate, without the text around it. */
export const trustedCasSchema = z
  .array(text((value) => checkCertificates(value, "- |")))
  .transform((texts) => [...new Set(texts.flatMap(certificatesIn))])
  .optional()
  .meta(about("CAs in PEM that hosts, containerd and backups trust besides the public ones.", "none"));
