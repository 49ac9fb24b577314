/**
 * For `@waggle/deploy` and `@waggle/node` only: both ends of the transfer of a layer. Any release may change it.
 * @packageDocumentation
 */
export { blockIn, blocksIn, compressForLink, type Compressing } from "./packing/compression.ts";
export { applyDelta, deltaOf } from "./packing/delta.ts";
export { type IndexedBlob, readIndex, writeIndex } from "./packing/pieces.ts";
