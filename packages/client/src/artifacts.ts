import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";

/** The default deadline of an upload, and of its copies to other managers. Managers end a transfer that stands still. */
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
 * The managers' store of images and bundles. An artifact is an OCI manifest with its blobs. Upload all blobs to one
 * manager, and create the artifact there. What nothing uses is deleted a day after it was last asked for.
 */
export interface Artifacts {
  /** Those of these blobs that this manager lacks. */
  missing(digests: readonly string[], options?: CallOptions): Promise<string[]>;
  /** The manager refuses content that does not match the digest. The default deadline is an hour. */
  upload(blob: BlobUpload, options?: CallOptions): Promise<void>;
  /**
   * Lets specs name this manifest, which is uploaded like its blobs. Resolves when a majority of the managers has them
   * all. It can be repeated. The default deadline is an hour.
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
