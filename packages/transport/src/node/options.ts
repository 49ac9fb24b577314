import { TransportError } from "../errors.ts";
import { checkInteger, resolveLimits, type TransportLimits } from "../options.ts";
import {
  CLOSE_TIMEOUT_MS_DEFAULT,
  CONNECTIONS_MAX_DEFAULT,
  CONNECT_TIMEOUT_MS_DEFAULT,
  HANDSHAKE_TIMEOUT_MS_DEFAULT,
  IDLE_PING_MS_DEFAULT,
  IDLE_TIMEOUT_MS_DEFAULT,
  PENDING_HANDSHAKES_MAX_DEFAULT,
} from "./limits.ts";
import type { SharedPorts } from "./shared-ports.ts";

/** Options of {@link createTcpTransport}. */
export interface TcpTransportOptions extends NodeTransportOptions {
  /**
   * Allows addresses beyond loopback without encryption or authentication. A sealed transport that
   * wraps this one does not need it. Default false.
   */
  readonly plaintext?: boolean;
}

/** The options that TCP and TLS transports share. */
export interface NodeTransportOptions {
  readonly limits?: Partial<TransportLimits>;
  /** Maximum number of connections per listener, including incomplete handshakes. Default 4,096. */
  readonly connectionsMax?: number;
  /** Maximum number of incomplete handshakes per listener. Default 256. */
  readonly pendingHandshakesMax?: number;
  /** Timeout of a connect in milliseconds. Default 5,000. */
  readonly connectTimeoutMs?: number;
  /** Timeout of the handshake in milliseconds, on both sides. Default 5,000. */
  readonly handshakeTimeoutMs?: number;
  /** How long `close` waits for queued frames and the peer, in milliseconds. Default 2,000. */
  readonly closeTimeoutMs?: number;
  /**
   * Sends a ping after this many milliseconds without received data. 0 disables pings and the idle
   * timeout. Default 5,000. Use the same value on both sides.
   */
  readonly idlePingMs?: number;
  /**
   * Destroys the connection after this many milliseconds without received data. Must be more than
   * `idlePingMs`. Default 15,000.
   */
  readonly idleTimeoutMs?: number;
  /** To listen on the same TCP ports as a transport of the other kind. See {@link SharedPorts}. */
  readonly sharedPorts?: SharedPorts;
}

/** Options with all defaults filled in. */
export interface NodeSettings extends Required<Omit<NodeTransportOptions, "sharedPorts">> {
  readonly limits: TransportLimits;
  readonly sharedPorts: SharedPorts | undefined;
}

/** Validates all options. @throws TransportError `invalid-argument`. */
export function resolveNodeOptions(options: NodeTransportOptions): NodeSettings {
  const settings = {
    limits: resolveLimits(options.limits),
    connectionsMax: options.connectionsMax ?? CONNECTIONS_MAX_DEFAULT,
    pendingHandshakesMax: options.pendingHandshakesMax ?? PENDING_HANDSHAKES_MAX_DEFAULT,
    connectTimeoutMs: options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS_DEFAULT,
    handshakeTimeoutMs: options.handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS_DEFAULT,
    closeTimeoutMs: options.closeTimeoutMs ?? CLOSE_TIMEOUT_MS_DEFAULT,
    idlePingMs: options.idlePingMs ?? IDLE_PING_MS_DEFAULT,
    idleTimeoutMs: options.idleTimeoutMs ?? IDLE_TIMEOUT_MS_DEFAULT,
    sharedPorts: options.sharedPorts,
  };
  for (const [name, value] of Object.entries(settings)) {
    if (typeof value === "number" && !(name === "idlePingMs" && value === 0)) {
      checkInteger(name, value);
    }
  }
  if (settings.idlePingMs >= settings.idleTimeoutMs) {
    throw new TransportError("invalid-argument", "idleTimeoutMs must be more than idlePingMs");
  }
  return settings;
}
