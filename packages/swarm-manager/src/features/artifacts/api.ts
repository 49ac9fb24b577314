import type { BlobReference } from "@waggle/swarm-state";

/**
 * Writes that record which images and bundles the managers store on disk. All calls are idempotent.
 */
export interface ArtifactWrites {
  /**
   * Records that these managers have the blobs, of which the first is the manifest. The listed
   * managers must form a majority.
   */
  createArtifact(request: {
    readonly blobs: readonly BlobReference[];
    readonly holders: readonly string[];
  }): Promise<void>;
  /** Records whether a manager has all blobs. Does nothing for an unknown artifact. */
  updateArtifact(request: {
    readonly digest: string;
    readonly nodeId: string;
    readonly hasBlobs: boolean;
  }): Promise<void>;
  /**
   * Keeps the artifact for another day. Resolves to whether a majority of the managers has it, and
   * the user may use it.
   */
  keepArtifact(request: { readonly digest: string }): Promise<boolean>;
}
