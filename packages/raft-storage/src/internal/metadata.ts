import { invalid, RaftStoreError } from "../errors.ts";
import { METADATA_BYTES_MAX } from "../limits.ts";
import { isBytes } from "./is-bytes.ts";

/** Checks metadata, and copies it. @throws RaftStoreError `invalid-argument`, `too-large`. */
export function copyMetadata(data: Uint8Array): Uint8Array {
  if (!isBytes(data)) throw invalid("the metadata must be a Uint8Array");
  if (data.byteLength <= METADATA_BYTES_MAX) return new Uint8Array(data);
  const message = `the metadata has ${data.byteLength} bytes; the limit is ${METADATA_BYTES_MAX}`;
  throw new RaftStoreError("too-large", message);
}
