/** Reads the images and bundles that the managers store. */
export interface ArtifactSource {
  /**
   * The bytes of a blob. `artifact` is the digest of a manifest that a task of this node names.
   * `digest` is that of the manifest itself, or of a blob that it lists. Nothing is read ahead of
   * the reader, who must read to the end or abort.
   *
   * The call and the stream fail with a readable error message if no manager delivers the blob. The
   * stream also fails before its last bytes if they do not match the digest. With `readerChecks`,
   * the reader verifies the digest, and the source may skip that. With the `size` that the manifest
   * states, the source may get the blob from other workers.
   */
  openBlob(
    artifact: string,
    digest: string,
    signal: AbortSignal,
    options?: { readonly readerChecks?: boolean; readonly size?: number | undefined },
  ): Promise<AsyncIterable<Uint8Array>>;
  /**
   * Calls `listener` every few seconds while bytes of any blob arrive. A blob may wait behind
   * others for any time, so its download has stalled only if these calls stop. Returns a function
   * that ends them.
   */
  watchProgress?(listener: () => void): () => void;
}
