import type { NodeSettings, NodeTransportOptions } from "../node/options.ts";
import { resolveNodeOptions } from "../node/options.ts";
import { resolveIntegers } from "../options.ts";
import type { DialOptions, ListenOptions, Transport } from "../transport.ts";
import type { TlsConnection } from "./connection.ts";
import type { TlsCredentials } from "./credentials.ts";
import {
  ANSWER_TIMEOUT_MS_DEFAULT,
  CONCURRENT_HANDSHAKES_MAX_DEFAULT,
  CONNECTIONS_MAX_DEFAULT,
  PENDING_HANDSHAKES_MAX_DEFAULT,
} from "./limits.ts";
import type { AuthorizePeer } from "./peer.ts";
import type { DialPriority } from "./priority.ts";

/**
 * Options of {@link createTlsTransport}: those of TCP, and more. `connectionsMax` is 8,192 by
 * default, and `pendingHandshakesMax` 5,000.
 */
export interface TlsTransportOptions extends NodeTransportOptions {
  readonly credentials: TlsCredentials;
  /**
   * Authorizes peers, unless `dial` or `listen` get their own. Default:
   * {@link requireValidCertificate}.
   */
  readonly authorize?: AuthorizePeer;
  /**
   * Transport for datagrams, such as a sealed one. The TLS transport owns it, and closes it.
   * Without it, `bind` is refused: TLS has no datagrams.
   */
  readonly datagrams?: Transport;
  /**
   * How many handshakes are computed at the same time, as the listener. The others wait. Default 8.
   */
  readonly concurrentHandshakesMax?: number;
  /**
   * How long `dial` waits for the listener's TLS handshake after the connect, in milliseconds.
   * Default 60,000.
   */
  readonly answerTimeoutMs?: number;
}

/** Options of `dial`. `keyId` is refused, because a TLS transport has only one key. */
export interface TlsDialOptions extends DialOptions {
  /** Authorizes the listener before anything is sent to it. Default: the transport's. */
  readonly authorize?: AuthorizePeer;
  /**
   * `high` does not wait behind other dialers. With `low`, a busy listener refuses the dial before
   * the handshake, with `retryAfterMs` in the error. Default: the dial waits for its turn.
   */
  readonly priority?: DialPriority | undefined;
}

/** Options of `listen`. */
export interface TlsListenOptions extends Omit<ListenOptions, "onConnection"> {
  readonly onConnection: (connection: TlsConnection) => void;
  /** Authorizes dialers. Default: the transport's. */
  readonly authorize?: AuthorizePeer;
  /** While it returns false, dialers of low priority get no handshake. Default: ready. */
  readonly isReady?: () => boolean;
  /**
   * Returns how long a dialer of low priority waits for its handshake before it is told to try
   * again, in milliseconds. The dialers' own timeout must leave time for the handshake after that.
   * Default 2,000.
   */
  readonly lowPriorityWaitMs?: () => number;
}

/** Options with all defaults filled in, without credentials. */
export interface TlsSettings {
  readonly node: NodeSettings;
  readonly concurrentHandshakesMax: number;
  readonly answerTimeoutMs: number;
}

/** Validates the options without the credentials. @throws TransportError `invalid-argument`. */
export function resolveTlsOptions(options: TlsTransportOptions): TlsSettings {
  return {
    node: resolveNodeOptions({
      ...options,
      connectionsMax: options.connectionsMax ?? CONNECTIONS_MAX_DEFAULT,
      pendingHandshakesMax: options.pendingHandshakesMax ?? PENDING_HANDSHAKES_MAX_DEFAULT,
    }),
    ...resolveIntegers(options, {
      concurrentHandshakesMax: CONCURRENT_HANDSHAKES_MAX_DEFAULT,
      answerTimeoutMs: ANSWER_TIMEOUT_MS_DEFAULT,
    }),
  };
}
