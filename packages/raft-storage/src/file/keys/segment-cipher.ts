import type { FileCipher } from "./cipher.ts";
import { encodeSegmentHeader, type SegmentHeader } from "../segment/format.ts";
import type { KeyRing } from "./key-ring.ts";
import { wrongKey } from "../../errors.ts";

/**
 * Returns the cipher of a segment; undefined if it is not encrypted.
 * @throws RaftStoreError `wrong-key`.
 */
export function segmentCipher(
  keys: KeyRing | undefined,
  file: string,
  header: SegmentHeader,
): FileCipher | undefined {
  if (header.key === undefined) return undefined;
  if (keys === undefined) throw wrongKey(file, "the log is encrypted, but no key was given");
  return keys.cipher(file, header.key, encodeSegmentHeader(header));
}
