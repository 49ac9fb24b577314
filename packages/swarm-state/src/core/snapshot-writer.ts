import CRC32 from "crc-32";
import { encodeUtf8, writeUtf8 } from "../helpers/utf8.ts";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "./limits.ts";
import { SNAPSHOT_MAGIC, SNAPSHOT_VERSION, type SnapshotHeader } from "./snapshot-format.ts";

type Chunks = Generator<Uint8Array, void, undefined>;

/** Encodes a snapshot as chunks of at most {@link SNAPSHOT_CHUNK_BYTES_MAX} bytes. */
export function* encodeSnapshot<O>(
  header: SnapshotHeader,
  objects: Iterable<O>,
  toJson: (object: O) => string,
  version: number = SNAPSHOT_VERSION,
): Chunks {
  const writer = new ChunkWriter();
  yield* writer.write(Uint8Array.from([...SNAPSHOT_MAGIC, version]));
  yield* writer.writeRecord(JSON.stringify(header));
  for (const object of objects) {
    const text = toJson(object);
    if (!writer.writeIfItFits(text)) yield* writer.writeRecord(text);
  }
  yield* writer.write(uint32(0));
  yield* writer.write(uint32(writer.checksum()));
  yield* writer.end();
}

function uint32(value: number): Uint8Array {
  return Uint8Array.of(value, value >>> 8, value >>> 16, value >>> 24);
}

class ChunkWriter {
  #crc = 0;
  #chunk = new Uint8Array(SNAPSHOT_CHUNK_BYTES_MAX);
  #length = 0;
  /** Bytes of the chunk that are in the checksum. */
  #summed = 0;

  /**
   * Fast path of `writeRecord`: writes directly into the current chunk if the record fits, as most
   * do.
   */
  writeIfItFits(text: string): boolean {
    const start = this.#length + 4;
    const length = writeUtf8(text, this.#chunk.subarray(start));
    if (length === undefined) return false;
    this.#chunk.set(uint32(length), this.#length);
    this.#length = start + length;
    return true;
  }

  /** Writes the length of the text, then the text. */
  *writeRecord(text: string): Chunks {
    const bytes = encodeUtf8(text);
    yield* this.write(uint32(bytes.length));
    yield* this.write(bytes);
  }

  *write(bytes: Uint8Array): Chunks {
    let at = 0;
    while (at < bytes.length) {
      const part = bytes.subarray(at, at + this.#chunk.length - this.#length);
      this.#chunk.set(part, this.#length);
      this.#length += part.length;
      at += part.length;
      if (this.#length === this.#chunk.length) yield* this.end();
    }
  }

  /** The checksum of all bytes so far. */
  checksum(): number {
    this.#sum();
    return this.#crc >>> 0;
  }

  *end(): Chunks {
    if (this.#length === 0) return;
    this.#sum();
    const chunk = this.#chunk.subarray(0, this.#length);
    this.#chunk = new Uint8Array(SNAPSHOT_CHUNK_BYTES_MAX);
    this.#length = 0;
    this.#summed = 0;
    yield chunk;
  }

  #sum(): void {
    this.#crc = CRC32.buf(this.#chunk.subarray(this.#summed, this.#length), this.#crc);
    this.#summed = this.#length;
  }
}
