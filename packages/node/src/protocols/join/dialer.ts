import { joinKey, type JoinToken } from "@waggle/swarm-identity";
import type { Address, Connection } from "@waggle/transport";
import { createSealedTransport } from "@waggle/transport/sealed";
import { codeOf } from "../../base/errors.ts";
import type { NetworkPort } from "../../base/platform.ts";
import { JOIN_KEY_IDS } from "../../migrations/shared-keys.ts";
import { DIAL_TIMEOUT_MS } from "../../peer/limits.ts";
import { JOIN_TIMEOUT_MS } from "../limits.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";

/** Connects a machine that is not a member yet to managers. */
export interface JoinDialer {
  readonly dial: (to: Address, signal: AbortSignal) => Promise<Connection>;
  readonly close: () => Promise<void>;
}

const protocol = PROTOCOLS.join.name;

/** Creates a dialer whose handshake depends on the token's format. */
export function createJoinDialer(network: NetworkPort, token: JoinToken): JoinDialer {
  return token.pinsAuthority === true
    ? tlsDialer(network)
    : sealedDialer(network, joinKey(token.secret));
}

/**
 * Dials over TLS. The manager is checked when it has sent its root certificate: see `checkManager`.
 */
export function tlsDialer(network: NetworkPort): JoinDialer {
  const { tls: transport } = network.createTransports({
    authorize: () => "stranger",
    connectTimeoutMs: DIAL_TIMEOUT_MS,
    answerTimeoutMs: JOIN_TIMEOUT_MS / 2,
  });
  return {
    dial: (to, signal) => transport.dial(to, { protocol, signal }),
    close: () => transport.close(),
  };
}

/**
 * Dials with a token of the old format. A token does not contain its role, and a manager accepts it
 * only with the key id of that role.
 */
function sealedDialer(network: NetworkPort, secret: Uint8Array): JoinDialer {
  const { plain: tcp } = network.createTransports({ connectTimeoutMs: DIAL_TIMEOUT_MS });
  const transport = createSealedTransport(tcp, {
    keys: JOIN_KEY_IDS.map((id) => ({ id, secret })),
  });
  const [asWorker, asManager] = JOIN_KEY_IDS;
  return {
    dial: (to, signal) =>
      transport.dial(to, { protocol, keyId: asWorker, signal }).catch((error: unknown) => {
        if (codeOf(error) !== "unauthenticated") throw error;
        return transport.dial(to, { protocol, keyId: asManager, signal });
      }),
    close: () => transport.close(),
  };
}
