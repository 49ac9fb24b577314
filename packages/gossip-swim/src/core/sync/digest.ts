import type { ExtensionMessage, PushPullMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../members/membership.ts";
import type { Slot } from "../members/directory.ts";
import { noBytes } from "../../codec/bytes.ts";
import { encodeStream } from "../../codec/stream/encode-stream.ts";
import { StreamReader } from "../../codec/stream/stream-reader.ts";
import { isCodecError } from "../../errors.ts";
import { isInBuckets } from "../../internal/bucket-digest.ts";
import { DIGEST_BUCKETS } from "../members/roster.ts";
import { mergeState, stateMessage } from "./push-pull.ts";

/** Types of this package's own messages on streams. Types from 16 belong to the application. */
export const Extension = { digest: 1, difference: 2, push: 3, meta: 4 } as const;

/** Creates a digest of this node's view: one checksum per bucket of members. */
export function digestMessage({ roster }: Context): ExtensionMessage {
  return { type: "extension", kind: Extension.digest, body: roster.digest.encode() };
}

/**
 * Responds to a digest with the members of the buckets that differ, if any. Returns undefined if
 * the digest is invalid.
 */
export function answerDigest(ctx: Context, digest: Uint8Array): ExtensionMessage | undefined {
  const buckets = ctx.roster.digest.compare(digest);
  if (buckets === undefined) return undefined;
  const isEqual = buckets.every((bits) => bits === 0);
  const body = isEqual ? noBytes : encodeBuckets(ctx, buckets);
  return { type: "extension", kind: Extension.difference, body };
}

/** Encodes `one bit per bucket (8 bytes) | the members of those buckets, as a push/pull`. */
function encodeBuckets(ctx: Context, buckets: Uint8Array): Uint8Array {
  const isWanted = (slot: Slot): boolean => isInBuckets(buckets, ctx.roster.directory.hashOf(slot));
  const state = encodeStream(stateMessage(ctx, { isJoin: false, isWanted }), { compress: false });
  const body = new Uint8Array(buckets.length + state.length);
  body.set(buckets);
  body.set(state, buckets.length);
  return body;
}

/**
 * Merges the difference. Returns what the peer is missing, or undefined if nothing. Returns false
 * if the message is malformed.
 */
export function mergeDifference(
  ctx: Context,
  membership: Membership,
  body: Uint8Array,
): ExtensionMessage | undefined | false {
  if (body.length === 0) return undefined;
  const buckets = body.subarray(0, DIGEST_BUCKETS / 8);
  const state = decodeState(ctx, body.subarray(buckets.length));
  if (state === undefined) return false;
  mergeState(ctx, membership, state);
  const theirs = new Map(state.entries.map((entry) => [entry.announcement.name, entry]));
  const { roster } = ctx;
  const isMissingOnPeer = (slot: Slot): boolean => {
    if (!isInBuckets(buckets, roster.directory.hashOf(slot))) return false;
    const entry = theirs.get(roster.nameOf(slot));
    if (entry === undefined) return roster.isActive(slot);
    const isSame = entry.announcement.incarnation === roster.incarnationOf(slot);
    return !isSame || entry.state !== roster.stateOf(slot);
  };
  const news = stateMessage(ctx, { isJoin: false, isWanted: isMissingOnPeer });
  if (news.entries.length === 0) return undefined;
  return {
    type: "extension",
    kind: Extension.push,
    body: encodeStream(news, { compress: false }),
  };
}

/** Decodes a push/pull inside one of this package's own messages. */
export function decodeState(ctx: Context, bytes: Uint8Array): PushPullMessage | undefined {
  try {
    const reader = new StreamReader({ bytesMax: ctx.config.streamBytesMax });
    const message = reader.push(bytes);
    ctx.malformed += reader.dropped;
    if (message?.type === "push-pull") return message;
  } catch (error) {
    if (!isCodecError(error)) throw error;
  }
  ctx.malformed += 1;
  return undefined;
}
