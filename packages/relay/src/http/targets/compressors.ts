import { COMPRESSED_BYTES_MIN, INLINE_GZIP_BYTES_MAX } from "../../limits.ts";

/** The compression of one whole body. */
interface InlineJob {
  readonly bytes: number;
  readonly run: () => void;
}

/** The budget of one process for compression. Beyond it, responses are sent as they are. */
export class Compressors {
  readonly #openMax: () => number;
  readonly #waiting: InlineJob[] = [];
  #open = 0;
  #inlineBytes = 0;

  constructor(openMax: () => number) {
    this.#openMax = openMax;
  }

  /** Whether another response may be compressed. If so, call {@link release} after it. */
  take(): boolean {
    if (this.#open >= this.#openMax()) return false;
    this.#open++;
    return true;
  }

  release(): void {
    this.#open--;
  }

  /** Runs the job now, or in a later turn of the event loop if this one has no time left. */
  runInline(job: InlineJob): void {
    if (this.#inlineBytes >= INLINE_GZIP_BYTES_MAX) {
      this.#waiting.push(job);
      return;
    }
    if (this.#inlineBytes === 0) setImmediate(() => this.#nextTurn());
    this.#inlineBytes += Math.max(job.bytes, COMPRESSED_BYTES_MIN);
    job.run();
  }

  #nextTurn(): void {
    this.#inlineBytes = 0;
    for (const job of this.#waiting.splice(0)) this.runInline(job);
  }
}
