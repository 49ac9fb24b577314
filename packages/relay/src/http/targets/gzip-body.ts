import { constants, createGzip, type Gzip, gzipSync, type ZlibOptions } from "node:zlib";
import { GZIP_LEVEL, INLINE_GZIP_BYTES_MAX } from "../../limits.ts";
import type { Fields } from "../fields.ts";
import type { Compressors } from "./compressors.ts";

export interface GzipBodyOptions {
  readonly compressors: Compressors;
  /** Takes compressed bytes. Returns false if the rest should wait for {@link GzipBody.resume}. */
  readonly write: (chunk: Buffer) => boolean;
  readonly end: (trailers: Fields | undefined) => void;
  /** Called when there is room again, after {@link GzipBody.write} has returned false. */
  readonly onDrain: () => void;
  readonly onError: (error: Error) => void;
}

/**
 * Compresses the body of one response. Whatever has arrived is flushed, so a stream is never held
 * back. A body that arrives in one read is compressed at once, which costs less than a trip to the
 * thread pool; all others are compressed there.
 */
export class GzipBody {
  readonly #options: GzipBodyOptions;
  /** The chunks of the current read. */
  readonly #pending: Buffer[] = [];
  #stream: Gzip | undefined;
  #isClosed = false;

  constructor(options: GzipBodyOptions) {
    this.#options = options;
  }

  /** Returns false if the rest should wait for `onDrain`. */
  write(chunk: Buffer): boolean {
    if (this.#pending.push(chunk) === 1) queueMicrotask(() => this.#flush());
    return this.#stream?.writableNeedDrain !== true;
  }

  end(trailers: Fields | undefined): void {
    const { compressors, write, end } = this.#options;
    const rest = this.#takePending();
    if (this.#isClosed) return;
    if (this.#stream !== undefined || rest.length > INLINE_GZIP_BYTES_MAX) {
      const stream = this.#open();
      stream.on("end", () => end(trailers)).end(rest);
      return;
    }
    const run = (): void => {
      if (this.#isClosed) return;
      write(gzipSync(rest, optionsFor(rest.length)));
      end(trailers);
    };
    compressors.runInline({ bytes: rest.length, run });
  }

  resume(): void {
    this.#stream?.resume();
  }

  /** Frees the compressor. Call it once, when the exchange has ended. */
  close(): void {
    this.#isClosed = true;
    this.#stream?.destroy();
    this.#options.compressors.release();
  }

  #flush(): void {
    if (this.#pending.length > 0 && !this.#isClosed) this.#open().write(this.#takePending());
  }

  #takePending(): Buffer {
    const chunks = this.#pending.splice(0);
    return (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);
  }

  #open(): Gzip {
    const { write, onDrain, onError } = this.#options;
    return (this.#stream ??= createGzip({ level: GZIP_LEVEL, flush: constants.Z_SYNC_FLUSH })
      .on("data", (chunk: Buffer) => write(chunk) || this.#stream?.pause())
      .on("drain", onDrain)
      .on("error", onError));
  }
}

/** For a short body, most of the time would go to clearing tables that it does not need. */
function optionsFor(bytes: number): ZlibOptions {
  const windowBits = Math.min(Math.max(Math.ceil(Math.log2(bytes)), 10), 15);
  return {
    level: GZIP_LEVEL,
    windowBits,
    memLevel: windowBits - 7,
    chunkSize: 2 ** (windowBits - 1),
  };
}
