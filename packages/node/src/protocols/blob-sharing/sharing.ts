import { messageOf } from "../../base/errors.ts";
import type { Platform } from "../../base/platform.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import type { TrackedBlob } from "./calls.ts";
import { type DownloadOptions, downloadSharedBlob } from "./download.ts";
import { Isolation } from "./isolation.ts";
import { createSharedBlobServer, type SharedBlobServerOptions } from "./server.ts";
import { SharedBlobCache, type SharedBlobCacheOptions } from "./shared-blob-cache.ts";

export interface SharingOptions
  extends
    Omit<DownloadOptions, "cache" | "isolation">,
    Pick<SharedBlobCacheOptions, "folder" | "spareBytes">,
    Pick<SharedBlobServerOptions, "onSent"> {
  readonly network: NodeNetwork;
  readonly platform: Platform;
}

/** A worker's part in the sharing of blobs. */
export interface BlobSharing {
  /** See {@link downloadSharedBlob}. */
  download(blob: TrackedBlob, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Deletes the blobs that it keeps. Never rejects. */
  close(): Promise<void>;
}

/** Starts to serve the blobs that this worker downloads from now on. */
export function startSharing(options: SharingOptions): BlobSharing {
  const { network, platform, logger } = options;
  const cache = new SharedBlobCache({ ...options, disk: platform.disk, clock: platform.clock });
  const isolation = new Isolation(platform.clock);
  network.serve(PROTOCOLS.sharedBlobs.name, createSharedBlobServer({ ...options, cache }));
  return {
    download: (blob, signal) => downloadSharedBlob(blob, { ...options, cache, isolation }, signal),
    close: () =>
      cache.close().catch((error: unknown) => {
        logger.warn("cannot delete the shared blobs", { error: messageOf(error) });
      }),
  };
}
