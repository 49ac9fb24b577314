import { blockEnd, blockStart, readFully, type VfsFile } from "../vfs/vfs.ts";
import { TAIL_BYTES } from "../../limits.ts";
import { pageAligned } from "../vfs/page-aligned.ts";

/**
 * The end of the log in memory. Disks write whole blocks, so the last block is kept and written again together with new
 * data. Its old content is the same in both versions, so either may survive a crash.
 */
export class LogTail {
  #bytes = pageAligned(TAIL_BYTES);
  /** Offset in the file. */
  #start = 0;

  /** Continues at `end` of a file. Reads the beginning of the last block from the file. */
  async moveTo(file: VfsFile, end: number): Promise<void> {
    this.#start = blockStart(end);
    this.#bytes.set(await readFully(file, this.#start, end - this.#start));
  }

  /** Returns space for a record of this size at `offset`. Keeps the data between `needed` and `offset`. */
  place(offset: number, bytes: number, needed: number): Uint8Array {
    // Moves data to the front of the buffer, which is likely to be in the CPU cache.
    const start = blockStart(needed);
    const kept = this.#bytes.subarray(start - this.#start, offset - this.#start);
    const size = this.#sizeFor(blockEnd(offset + bytes) - start);
    if (size !== this.#bytes.byteLength) this.#bytes = pageAligned(size);
    this.#bytes.set(kept);
    this.#start = start;
    return this.#bytes.subarray(offset - start, offset + bytes - start);
  }

  /** Returns the blocks that contain the range, padded with zeros. */
  blocks(start: number, end: number): { readonly data: Uint8Array; readonly position: number } {
    const position = blockStart(start);
    this.#bytes.fill(0, end - this.#start, blockEnd(end) - this.#start);
    const data = this.#bytes.subarray(position - this.#start, blockEnd(end) - this.#start);
    return { data, position };
  }

  // Large records usually come in series. Only a much smaller one reduces the buffer.
  #sizeFor(bytes: number): number {
    let size = TAIL_BYTES;
    while (size < bytes) size *= 2;
    const present = this.#bytes.byteLength;
    return size <= present && 8 * size > present ? present : size;
  }
}
