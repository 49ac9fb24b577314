import type { BackoffRange } from "@waggle/swarm-state/internal";

/** The size of the uploaded parts of a small backup. The leader holds one in memory. */
export const BUCKET_PART_BYTES = 8 * 2 ** 20;

/** The size of the uploaded parts of the largest backup, which has 2.5 TB of volumes. */
export const BUCKET_PART_BYTES_MAX = 256 * 2 ** 20;

/** Parts of one object, as in Amazon S3. */
export const BUCKET_PARTS_MAX = 10_000;

/** Time without progress after which a transfer with a bucket fails. Until then, it is repeated. */
export const BUCKET_PATIENCE_MS = 900_000;

/** The same for the test of a bucket, for deletions, and for details that are not essential. */
export const BUCKET_BRIEF_PATIENCE_MS = 7_000;

/** New bytes of a download that count as progress, so that a trickle cannot prolong it for ever. */
export const BUCKET_PROGRESS_BYTES = 64 * 1_024;

/** Delays between the attempts of a request to a bucket. */
export const BUCKET_BACKOFF: BackoffRange = { minMs: 1_000, maxMs: 5_000 };

/** The size of an XML response of a bucket, and of a marker object. */
export const BUCKET_XML_BYTES_MAX = 2 * 2 ** 20;

/** Pages of one list of objects. A page has up to 1,000 objects. */
export const BUCKET_PAGES_MAX = 1_000;
