import { setImmediate } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { createPrivateKey, X509Certificate } from "node:crypto";
import type { HostCertificate } from "../http-types.ts";

/** Finds the certificates that TLS cannot use. Each new one takes about a millisecond, so other work runs between them. */
export async function unusableCertificates(
  certificates: readonly HostCertificate[],
  known: ReadonlyMap<string, HostCertificate>,
): Promise<Set<HostCertificate>> {
  const unusable = new Set<HostCertificate>();
  for (const certificate of certificates) {
    const { id, chain, key } = certificate;
    const before = known.get(id);
    if (known.has(id) && before?.chain === chain && before.key === key) continue;
    if (!isUsable(certificate)) unusable.add(certificate);
    await setImmediate();
  }
  return unusable;
}

function isUsable({ chain, key }: HostCertificate): boolean {
  try {
    createSecureContext({ cert: chain, key });
    // A context also accepts an empty text, and a key of another type than the certificate's.
    return new X509Certificate(chain).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}
