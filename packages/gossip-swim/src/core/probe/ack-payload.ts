// The payload of acks between nodes of this package:
//
//     Extension.digest | digest of the whole view, u32 BE | slowdown u8, if suspicions are local and it is above 1
import type { Context } from "../context.ts";
import { noBytes } from "../../codec/bytes.ts";
import { isSameBytes } from "../../internal/bytes.ts";
import { Extension } from "../sync/digest.ts";

const DIGEST_BYTES = 5;

/**
 * Builds the ack payload. It is empty if the application supplies its own payload or user state.
 */
export function ackPayload(ctx: Context): Uint8Array {
  const { roster, config, hooks, slowdown } = ctx;
  if (!config.syncDigests || (hooks.ackPayload ?? hooks.onRoundTrip ?? hooks.userState)) {
    return noBytes;
  }
  const { total } = roster.digest;
  const digest = Uint8Array.of(Extension.digest, total >>> 24, total >>> 16, total >>> 8, total);
  return slowdown > 1 && ctx.keepsSuspicionsLocal ? Uint8Array.of(...digest, slowdown) : digest;
}

export function hasSameView(ctx: Context, payload: Uint8Array): boolean {
  const own = ackPayload(ctx).subarray(0, DIGEST_BYTES);
  return own.length > 0 && isSameBytes(payload.subarray(0, DIGEST_BYTES), own);
}

export function slowdownIn(payload: Uint8Array): number {
  const isOurs = payload.length === DIGEST_BYTES + 1 && payload[0] === Extension.digest;
  return isOurs ? (payload[DIGEST_BYTES] ?? 1) : 1;
}
