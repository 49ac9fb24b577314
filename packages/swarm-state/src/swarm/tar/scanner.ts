import { TAR_HEADER_BYTES_MAX } from "../limits.ts";
import { NO_ARCHIVE, readHeader, recordsIn, refusal } from "./header.ts";
import { TAR_BLOCK_BYTES, textOf, untilZero } from "./header.ts";
import type { TarEntry } from "./header.ts";

/** Observes an archive as it streams through. Throwing aborts the stream. */
export interface TarVisitor {
  entry?(entry: TarEntry): void;
  /** Whole blocks of the last entry. Zeros fill its last block. */
  content?(blocks: Uint8Array): void;
}

/**
 * Validates a tar stream and passes it on unchanged, except for trailing zeros. The end-of-archive
 * marker is emitted only after the source ends without an error, so no reader mistakes a truncated
 * archive for a complete one.
 * @throws TaskAccessError `invalid-argument` if it is not an archive, is damaged, or has no end
 *   marker.
 */
export async function* validateArchiveStream(
  archive: AsyncIterable<Uint8Array>,
  visitor: TarVisitor = {},
): AsyncGenerator<Uint8Array> {
  const scanner = new Scanner(visitor);
  let rest: Uint8Array = new Uint8Array(0);
  for await (const next of archive) {
    const data = rest.length === 0 ? next : concat(rest, next);
    const end = data.length - (data.length % TAR_BLOCK_BYTES);
    rest = data.subarray(end);
    const used = scanner.read(data.subarray(0, end));
    if (used > 0) yield data.subarray(0, used);
  }
  scanner.end();
  yield new Uint8Array(2 * TAR_BLOCK_BYTES);
}

/**
 * Parses tar entries. `tar-stream` is not used, because it ignores a missing end mark, and decodes
 * names and attributes as UTF-8.
 */
class Scanner {
  readonly #visitor: TarVisitor;
  #entries = 0;
  #zeroBlocks = 0;
  /** Remaining bytes of the current entry, including padding. */
  #bytesLeft = 0;
  #records = new Map<string, string>();
  #headerBytes = 0;
  /** An entry that describes the next one. */
  #extension: { readonly entry: TarEntry; text: string } | undefined;
  /** In GNU's old format, further blocks list the parts of a sparse file. */
  #hasSparseBlock = false;

  constructor(visitor: TarVisitor) {
    this.#visitor = visitor;
  }

  /** Returns how many of the bytes come before the end mark. */
  read(blocks: Uint8Array): number {
    let used = 0;
    for (let at = 0; at < blocks.length;) {
      const isContent = this.#bytesLeft > 0 && !this.#hasSparseBlock;
      const part = blocks.subarray(at, at + (isContent ? this.#bytesLeft : TAR_BLOCK_BYTES));
      if (isContent) this.#content(part);
      else if (this.#hasSparseBlock) this.#hasSparseBlock = part[504] !== 0;
      else if (part.every((byte) => byte === 0)) this.#zeroBlocks++;
      else this.#header(part);
      at += part.length;
      if (this.#zeroBlocks === 0) used = at;
    }
    return used;
  }

  end(): void {
    if (this.#entries === 0) throw refusal(NO_ARCHIVE);
    if (this.#zeroBlocks < 2) throw refusal("the archive is incomplete: it has no end mark");
  }

  #header(block: Uint8Array): void {
    if (this.#zeroBlocks > 0) throw refusal("the archive has more data after its end mark");
    const entry = readHeader(block, this.#records);
    if (entry === undefined) {
      throw refusal(this.#entries === 0 ? NO_ARCHIVE : "the archive has a damaged header");
    }
    this.#bytesLeft = Math.ceil(entry.size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
    this.#hasSparseBlock = entry.type === "S" && block[482] !== 0;
    this.#extension = "xgLK".includes(entry.type) ? { entry, text: "" } : undefined;
    if (this.#extension !== undefined) {
      this.#headerBytes += entry.size;
      if (this.#headerBytes <= TAR_HEADER_BYTES_MAX) return;
      throw refusal(`the archive has a header of more than ${TAR_HEADER_BYTES_MAX} bytes`);
    }
    this.#entries++;
    this.#records = new Map();
    this.#headerBytes = 0;
    this.#visitor.entry?.(entry);
  }

  #content(blocks: Uint8Array): void {
    this.#bytesLeft -= blocks.length;
    if (this.#extension === undefined) {
      this.#visitor.content?.(blocks);
      return;
    }
    this.#extension.text += textOf(blocks);
    if (this.#bytesLeft > 0) return;
    const { type, size } = this.#extension.entry;
    const text = this.#extension.text.slice(0, size);
    if (type === "x") for (const [key, value] of recordsIn(text)) this.#records.set(key, value);
    else if (type !== "g") this.#records.set(type === "L" ? "path" : "linkpath", untilZero(text));
  }
}

function concat(first: Uint8Array, second: Uint8Array): Uint8Array {
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}
