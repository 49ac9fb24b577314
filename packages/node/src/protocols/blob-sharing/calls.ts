import { createHmac } from "node:crypto";
import { isDigest } from "@waggle/swarm-state/internal";
import * as z from "zod";

const digest = z.string().refine(isDigest);
const size = z.int().min(0);

/** `artifact` names the image or bundle that entitles the worker to the blob. */
const blob = z.object({ artifact: digest, digest, size });

const source = z.object({ nodeId: z.string(), address: z.string(), ticket: z.string() });

/** The calls of `blob-tracker/1`. A connection is about one blob, and lasts while it is read. */
export const TRACKER_CALLS = {
  /** The digests of the blob's pieces in Base64, or `null` while they are being computed. */
  pieces: { request: z.object({ blob }), answer: z.base64().nullable() },
  /** Reports the reader's `Progress`. The answer is the worker to read from; `null`: a manager. */
  report: {
    request: z.object({
      blob,
      offset: size,
      gain: size,
      downloads: z.int().min(1).optional(),
      key: z.string().max(64).optional(),
      isWaiting: z.boolean(),
      failedSourceId: z.string().optional(),
    }),
    answer: source.nullable(),
  },
} as const;

export type TrackedBlob = z.output<typeof blob>;
export type WorkerSource = z.output<typeof source>;

/**
 * The proof that a manager has allowed this reader to get a blob from one worker. Only that worker
 * and the tracker know the key, which is new for each blob.
 */
export function ticketFor(readerId: string, key: string): string {
  return createHmac("sha256", key).update(readerId).digest("base64");
}
