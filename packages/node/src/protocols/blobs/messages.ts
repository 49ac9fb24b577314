import { isDigest } from "@waggle/swarm-state/internal";
import * as z from "zod";

/*
 * `blobs/1` has one request for each connection, in JSON. The manager answers in JSON, too: any
 * number of times `busy`, and then `done` or `failed`. For `read`, frames with the bytes follow.
 * Each is a block of `compressForLink`, or a part of one if the request has `acceptsParts`. A block
 * without bytes is a keepalive. The dialer closes the connection.
 *
 * `shared-blobs/1` is the same between workers, with only `read`.
 */

const digest = z.string().refine(isDigest);
const size = z.int().min(0);
/** Nodes of 0.30.0 compress the bytes only if both sides say so. */
const isPacked = z.literal(true).optional();

/**
 * `artifact` names the image or bundle that entitles a worker to the blob. Managers may omit it.
 */
const wanted = { digest, artifact: digest.optional() };

/** A packed upload, stored as a blob of its own, and the artifacts that it copies from. */
export interface StoredDelta {
  readonly digest: string;
  readonly bases: readonly string[];
}

export const requestSchema = z.discriminatedUnion("type", [
  /** `ticket` entitles a worker to read from another worker. */
  z.object({
    type: z.literal("read"),
    ...wanted,
    offset: size,
    isPacked,
    acceptsParts: z.literal(true).optional(),
    ticket: z.string().optional(),
  }),
  /** The bytes did not match the digest: check the file, and replace it if it is damaged. */
  z.object({ type: z.literal("verify"), ...wanted }),
  /** Fetch these blobs from the manager with this id. Only managers may ask. */
  z.object({
    type: z.literal("copy"),
    from: z.string(),
    /** A small blob may have its content, in Base64. */
    blobs: z.array(z.object({ digest, size, content: z.string().optional() })).readonly(),
    /** A delta that rebuilds the single requested blob. */
    delta: z.object({ digest, bases: z.array(digest).readonly() }).optional(),
  }),
]);

export const answerSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("busy") }),
  /** `size`: that of the whole blob, for `read`. */
  z.object({ type: z.literal("done"), size, isPacked }),
  z.object({ type: z.literal("failed"), message: z.string() }),
]);

export type BlobRequest = z.output<typeof requestSchema>;
export type BlobResponse = z.output<typeof answerSchema>;
export type WantedBlob = Pick<Extract<BlobRequest, { type: "verify" }>, "digest" | "artifact">;

/**
 * The size of a blob, and its bytes from the offset that was asked for. They are not checked yet.
 */
export interface OpenBlob {
  readonly size: number;
  /** It holds a file or connection until the iteration ends. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** The blobs of one manager, on this node or another. */
export interface BlobReplica {
  readonly nodeId: string;
  read(blob: WantedBlob, offset: number, signal: AbortSignal): Promise<OpenBlob>;
  verify(blob: WantedBlob, signal: AbortSignal): Promise<void>;
}

/** Whether a frame after `done` is no longer than the head of a block, as a keepalive is. */
export function isKeepalive(frame: Uint8Array): boolean {
  return frame.length <= 4;
}

export function encode(message: BlobRequest | BlobResponse): Uint8Array {
  return Buffer.from(JSON.stringify(message));
}
