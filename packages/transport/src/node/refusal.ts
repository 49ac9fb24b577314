import type { Address } from "../address.ts";
import { isTransportError, TransportError } from "../errors.ts";
import { CONTROL_BYTES_MAX } from "./limits.ts";

const unprintable = /[^\x20-\x7e]/g;

/** Word for a refusal without a `reason`. */
const noReason = "-";

/**
 * Payload of the goodbye frame with which a listener refuses a handshake: `REASON MESSAGE` in ASCII. Errors other than
 * {@link TransportError} could contain anything, so their message stays here.
 */
export function encodeRefusal(error: unknown): Uint8Array {
  const text = isTransportError(error)
    ? `${error.reason ?? noReason} ${error.message}`
    : `${noReason} the peer may not use this protocol`;
  return Buffer.from(text.replace(unprintable, "?").slice(0, CONTROL_BYTES_MAX), "latin1");
}

/** Returns the dialer's error for such a payload. */
export function readRefusal(payload: Uint8Array, address: Address): TransportError {
  const text = Buffer.from(payload).toString("latin1").replace(unprintable, "?");
  const [reason = noReason] = text.split(" ", 1);
  return new TransportError(
    "refused",
    `the peer refused this node: ${text.slice(reason.length + 1)}`,
    { address, ...(reason === noReason ? {} : { reason }) },
  );
}
