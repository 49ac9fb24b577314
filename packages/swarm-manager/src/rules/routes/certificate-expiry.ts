import { X509Certificate } from "node:crypto";

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** When each certificate in a PEM text expires, in Unix milliseconds. Skips malformed ones. */
export function expiryTimesOf(pem: string): number[] {
  return (pem.match(CERTIFICATE) ?? []).flatMap((block) => {
    try {
      return Date.parse(new X509Certificate(block).validTo) || [];
    } catch {
      return [];
    }
  });
}
