import { TransportError } from "./errors.ts";
import {
  DATAGRAM_BYTES_MAX_CEILING,
  DATAGRAM_BYTES_MAX_DEFAULT,
  FRAME_BYTES_MAX_CEILING,
  FRAME_BYTES_MAX_DEFAULT,
  INBOUND_BYTES_MAX_DEFAULT,
  INBOUND_FRAMES_MAX_DEFAULT,
  OUTBOUND_BYTES_MAX_DEFAULT,
} from "./limits.ts";

/** Limits of every transport of this package. Use the same values on both sides of a connection. */
export interface TransportLimits {
  /** Maximum size of a frame in bytes. Default 16 MiB, at most 256 MiB. */
  readonly frameBytesMax: number;
  /** Maximum size of a datagram in bytes. Default 1,472, at most 65,507. */
  readonly datagramBytesMax: number;
  /** Received frames that wait for their consumer, per connection. Default 1,024. */
  readonly inboundFramesMax: number;
  /** Received bytes that wait for their consumer, per connection. Default 8 MiB. */
  readonly inboundBytesMax: number;
  /** Bytes that wait to be sent, per connection. Default 64 MiB. */
  readonly outboundBytesMax: number;
}

/**
 * Fills in the defaults and validates all limits.
 * @throws TransportError `invalid-argument` that names the limit.
 */
export function resolveLimits(limits: Partial<TransportLimits> = {}): TransportLimits {
  const defaults = {
    frameBytesMax: FRAME_BYTES_MAX_DEFAULT,
    datagramBytesMax: DATAGRAM_BYTES_MAX_DEFAULT,
    inboundFramesMax: INBOUND_FRAMES_MAX_DEFAULT,
    inboundBytesMax: INBOUND_BYTES_MAX_DEFAULT,
    outboundBytesMax: OUTBOUND_BYTES_MAX_DEFAULT,
  };
  return resolveIntegers(limits, defaults, {
    frameBytesMax: FRAME_BYTES_MAX_CEILING,
    datagramBytesMax: DATAGRAM_BYTES_MAX_CEILING,
  });
}

/**
 * Returns the value if it is an integer from 1 to `max`.
 * @throws TransportError `invalid-argument` that names the option.
 */
export function checkInteger(name: string, value: number, max: number = 2 ** 31 - 1): number {
  if (!Number.isSafeInteger(value) || value < 1 || value > max) {
    throw new TransportError(
      "invalid-argument",
      `${name} must be an integer from 1 to ${max}, not ${value}`,
      { limit: max, actual: value },
    );
  }
  return value;
}

/** Fills in the defaults, and checks each value with {@link checkInteger}. */
export function resolveIntegers<Name extends string>(
  given: Partial<Record<NoInfer<Name>, number>>,
  defaults: Record<Name, number>,
  maxima: Partial<Record<NoInfer<Name>, number>> = {},
): Record<Name, number> {
  const values = { ...defaults };
  for (const name in defaults) {
    values[name] = checkInteger(name, given[name] ?? defaults[name], maxima[name]);
  }
  return values;
}
