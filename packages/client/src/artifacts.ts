import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";

/**
 * The default timeout for an upload and its replication to other managers. Managers abort stalled
 * transfers.
 */
const TRANSFER_TIMEOUT_MS = 3_600_000;

/** A manifest, the configuration of an image, or a layer. */
export interface BlobUpload {
  /** `sha256:` and 64 hexadecimal digits. */
  readonly digest: string;
  /** In bytes. */
  readonly size: number;
  readonly content: AsyncIterable<Uint8Array>;
}

/**
 * The managers' image and bundle store. An artifact is an OCI manifest with its blobs. Upload all
 * blobs to one manager, and create the artifact there. Unused artifacts are deleted a day after
 * they were last requested.
 */
export interface Artifacts {
  /** Returns the digests of the blobs that this manager lacks. */
  missing(digests: readonly string[], options?: CallOptions): Promise<string[]>;
  /**
   * Uploads a blob. The manager refuses content that does not match the digest. The default timeout
   * is an hour, and starts again with each chunk.
   */
  upload(blob: BlobUpload, options?: CallOptions): Promise<void>;
  /**
   * Registers a manifest so that specs can refer to it. Upload the manifest and its blobs first.
   * Resolves when a majority of managers stores them all. Idempotent. The default timeout is one
   * hour.
   */
  create(manifestDigest: string, options?: CallOptions): Promise<void>;
  /** Whether the artifact exists, and a majority of the managers has its blobs. */
  has(manifestDigest: string, options?: CallOptions): Promise<boolean>;
}

export function createArtifacts(http: Connection): Artifacts {
  const slow = (options?: CallOptions): CallOptions => ({
    ...options,
    timeoutMs: options?.timeoutMs ?? TRANSFER_TIMEOUT_MS,
  });
  return {
    missing: (body, options) => http.call(endpoints.findMissingBlobs, { ...options, body }),
    upload: ({ digest, size, content }, options) =>
      http.call(endpoints.uploadBlob, {
        ...slow(options),
        params: { digest },
        query: { size },
        content,
      }),
    create: (digest, options) =>
      http.call(endpoints.createArtifact, { ...slow(options), params: { digest } }),
    has: (digest, options) => http.call(endpoints.keepArtifact, { ...options, params: { digest } }),
  };
}
