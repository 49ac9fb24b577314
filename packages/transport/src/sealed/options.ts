import {
  DATAGRAM_BYTES_MAX_CEILING,
  DATAGRAM_BYTES_MAX_DEFAULT,
  FRAME_BYTES_MAX_DEFAULT,
} from "../limits.ts";
import { checkInteger, resolveIntegers, resolveLimits, type TransportLimits } from "../options.ts";
import type { SealedKeys } from "./keys.ts";
import {
  CLOSE_TIMEOUT_MS_DEFAULT,
  DATAGRAM_OVERHEAD_BYTES_MAX,
  HANDSHAKE_TIMEOUT_MS_DEFAULT,
  PENDING_HANDSHAKES_MAX_DEFAULT,
  RECORD_OVERHEAD_BYTES,
} from "./limits.ts";

/** Options of {@link createSealedTransport}. */
export interface SealedTransportOptions extends SealedKeys {
  /**
   * Limits for the application. The inner transport needs larger ones: `frameBytesMax` at least
   * {@link RECORD_OVERHEAD_BYTES} more, `datagramBytesMax` at least
   * {@link DATAGRAM_OVERHEAD_BYTES_MAX} more, and `outboundBytesMax` at least its `frameBytesMax`
   * plus 64 KiB. Otherwise, a record that it refuses ends the connection with `frame-too-large` or
   * `queue-full`. The defaults fit.
   */
  readonly limits?: Partial<TransportLimits>;
  /** Timeout in milliseconds for the handshake, in addition to the inner one. Default 5,000. */
  readonly handshakeTimeoutMs?: number;
  /** Maximum number of concurrent handshakes per listener. Default 256. */
  readonly pendingHandshakesMax?: number;
  /** How long `close` waits for queued frames, in milliseconds. Default 2,000. */
  readonly closeTimeoutMs?: number;
}

/** Options without keys, with all defaults filled in. */
export interface SealedSettings extends Required<Omit<SealedTransportOptions, keyof SealedKeys>> {
  readonly limits: TransportLimits;
}

/** Validates the options without the keys. @throws TransportError `invalid-argument`. */
export function resolveSealedOptions(options: SealedTransportOptions): SealedSettings {
  const limits = resolveLimits({
    frameBytesMax: FRAME_BYTES_MAX_DEFAULT - RECORD_OVERHEAD_BYTES,
    datagramBytesMax: DATAGRAM_BYTES_MAX_DEFAULT - DATAGRAM_OVERHEAD_BYTES_MAX,
    ...options.limits,
  });
  checkInteger(
    "datagramBytesMax",
    limits.datagramBytesMax,
    DATAGRAM_BYTES_MAX_CEILING - DATAGRAM_OVERHEAD_BYTES_MAX,
  );
  const defaults = {
    handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS_DEFAULT,
    pendingHandshakesMax: PENDING_HANDSHAKES_MAX_DEFAULT,
    closeTimeoutMs: CLOSE_TIMEOUT_MS_DEFAULT,
  };
  return { limits, ...resolveIntegers(options, defaults) };
}
