/**
 * For `@waggle/deploy` and `@waggle/node` only: both ends of the transfer of a layer. Any release
 * may change it.
 * @packageDocumentation
 */
export { decodeBlocks, compressForLink, type CompressionOptions } from "./packing/compression.ts";
export { applyDelta, encodeDelta } from "./packing/delta.ts";
export { type GzipLayerOptions, packGzipLayer, unpackGzipLayer } from "./packing/gzip-layer.ts";
export { coveredBytesOf, type IndexedBlob, readIndex, writeIndex } from "./packing/pieces.ts";
