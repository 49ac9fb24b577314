import { joinKey, type JoinToken } from "@waggle/swarm-identity";
import type { Address, Connection } from "@waggle/transport";
import { createTcpTransport } from "@waggle/transport/node";
import { createSealedTransport } from "@waggle/transport/sealed";
import { createTlsTransport } from "@waggle/transport/tls";
import { codeOf } from "../../base/errors.ts";
import { DIAL_TIMEOUT_MS } from "../../peer/limits.ts";
import { JOIN_TIMEOUT_MS } from "../limits.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";

/** Connects a machine that is not a member yet to managers. */
export interface JoinDialer {
  readonly dial: (to: Address, signal: AbortSignal) => Promise<Connection>;
  readonly close: () => Promise<void>;
}

const { name: protocol, sharedKeys } = PROTOCOLS.join;

/** The form of the token decides the handshake. */
export function createJoinDialer(token: JoinToken): JoinDialer {
  return token.pinsAuthority === true ? tlsDialer() : sealedDialer(joinKey(token.secret));
}

/** The manager is checked when it has sent its root certificate: see `checkManager`. */
export function tlsDialer(): JoinDialer {
  const transport = createTlsTransport({
    credentials: { roots: [] },
    authorize: () => "stranger",
    connectTimeoutMs: DIAL_TIMEOUT_MS,
    answerTimeoutMs: JOIN_TIMEOUT_MS / 2,
  });
  return {
    dial: (to, signal) => transport.dial(to, { protocol, signal }),
    close: () => transport.close(),
  };
}

/** A token does not contain its role, and a manager accepts it only with the key id of that role. */
function sealedDialer(secret: Uint8Array): JoinDialer {
  const tcp = createTcpTransport({ connectTimeoutMs: DIAL_TIMEOUT_MS });
  const transport = createSealedTransport(tcp, { keys: sharedKeys.map((id) => ({ id, secret })) });
  const [asWorker, asManager] = sharedKeys;
  return {
    dial: (to, signal) =>
      transport.dial(to, { protocol, keyId: asWorker, signal }).catch((error: unknown) => {
        if (codeOf(error) !== "unauthenticated") throw error;
        return transport.dial(to, { protocol, keyId: asManager, signal });
      }),
    close: () => transport.close(),
  };
}
