import type { Json } from "./endpoint.ts";

/** The managers' store for images and bundles. */
export const artifactEndpoints = {
  findMissingBlobs: {
    method: "POST",
    path: "/blobs/missing",
    summary: "Returns those of the given digests whose blobs this manager lacks.",
    body: "json" as Json<readonly string[]>,
    response: "json" as Json<string[]>,
  },
  getPieceIndex: {
    method: "POST",
    path: "/blobs/pieces",
    summary: "Streams the index for a delta upload, omitting the layers listed in the body.",
    query: { bases: "Comma-separated digests of the base artifacts." },
    body: "json" as Json<readonly string[]>,
    response: "stream",
  },
  uploadBlob: {
    method: "PUT",
    path: "/blobs/:digest",
    summary: "Uploads a manifest, an image configuration or a layer.",
    query: { size: "The size in bytes. Required." },
    body: "stream",
  },
  uploadPackedBlob: {
    method: "PUT",
    path: "/blobs/:digest/packed",
    summary: "Uploads a layer as a compressed delta against stored artifacts.",
    query: {
      size: "The unpacked size in bytes. Required.",
      bases: "Comma-separated digests of the base artifacts.",
    },
    body: "stream",
  },
  uploadGzipLayer: {
    method: "POST",
    path: "/blobs/layers",
    summary:
      "Uploads a layer as gzip, a compressed delta or both. Returns its unpacked digest and size.",
    query: { bases: "Comma-separated digests of the base artifacts." },
    body: "stream",
    response: "json" as Json<{ Digest: string; Size: number }>,
  },
  createArtifact: {
    method: "PUT",
    path: "/artifacts/:digest",
    summary: "Registers an uploaded manifest and replicates its blobs to a majority of managers.",
  },
  keepArtifact: {
    method: "POST",
    path: "/artifacts/:digest/keep",
    summary: "Returns whether an artifact is available, and postpones its deletion.",
    response: "json" as Json<boolean>,
  },
  copyImage: {
    method: "POST",
    path: "/artifacts/copy",
    summary: "Copies an image from its registry, using the `X-Registry-Auth` header.",
    query: { image: "The image name with its digest. Required." },
    response: "json" as Json<{ Image: string; Digest: string; Architecture: string }>,
  },
} as const;
