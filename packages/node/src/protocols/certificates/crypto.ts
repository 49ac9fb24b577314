import {
  type Authority,
  createAuthority,
  crossSignAuthority,
  importAuthority,
  isIdentityError,
  readAuthority,
  SECRET_BYTES,
  signRequest,
} from "@waggle/swarm-identity";
import { ControlError, type CryptoPort, type RootAndKey } from "@waggle/swarm-manager";
import type { Platform } from "../../base/platform.ts";
import { CERTIFICATE_ROLES } from "../../peer/network/peer.ts";

/** The cryptography of a manager's certificate authority (CA). */
export function authorityCrypto({ clock, random }: Pick<Platform, "clock" | "random">): CryptoPort {
  /** Reuse the last signer object, because its private key is parsed only once per object. */
  let last: Authority | undefined;
  return {
    createRoot: () => rootOf(createAuthority(clock.now(), random)),
    importRoot: (given) => withControlErrors(() => rootOf(importAuthority(given, clock.now()))),
    crossSign: (current, next) =>
      withControlErrors(() => crossSignAuthority(current, next, random)),
    sign: (signer, request, { clusterId, nodeId, role, validityMs }) =>
      withControlErrors(() => {
        if (last?.key !== signer.key || last.certificate !== signer.certificate) last = signer;
        // This clock may have been set to a time before the root was created.
        const nowMs = Math.max(clock.now(), readAuthority(signer.certificate).notBeforeMs);
        const subject = { organization: clusterId, nodeId, role: CERTIFICATE_ROLES[role] };
        return signRequest(last, request, { ...subject, validityMs, nowMs, entropy: random });
      }),
    createSecret: () => random.bytes(SECRET_BYTES).toBase64(),
  };
}

function rootOf({ certificate, key }: Authority): RootAndKey {
  const { subject, publicKey, notAfterMs } = readAuthority(certificate);
  const issuer = { subject: subject.toBase64(), publicKey: publicKey.toBase64() };
  return { root: { certificate, issuer, notAfterMs }, key };
}

function withControlErrors<T>(run: () => T): T {
  try {
    return run();
  } catch (cause) {
    if (!isIdentityError(cause)) throw cause;
    throw new ControlError("invalid-argument", `${cause.message}. Nothing changed.`, { cause });
  }
}
