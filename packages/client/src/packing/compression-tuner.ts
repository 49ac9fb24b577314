import { COMPRESSED_TIME_SHARE_MAX, LINK_SAMPLE_BYTES, PLAIN_SAMPLE_BYTES } from "./limits.ts";

/**
 * Adapts the compression level: higher after a sample for which the sender had to wait, and lower
 * otherwise.
 */
export class CompressionTuner {
  readonly #qualities: readonly (number | undefined)[];
  readonly #now: () => number;
  #level = 0;
  #sample: { startMs: number; bytesMax: number; bytes: number; lateMs: number };
  /** The transfer time per byte in the latest uncompressed sample. */
  #plainMsPerByte = Infinity;

  constructor(qualities: readonly (number | undefined)[], now: () => number) {
    this.#qualities = qualities;
    this.#now = now;
    this.#sample = { startMs: now(), bytesMax: LINK_SAMPLE_BYTES, bytes: 0, lateMs: 0 };
  }

  get quality(): number | undefined {
    return this.#qualities[this.#level];
  }

  /**
   * Records a sent block.
   *
   * @param lateMs - How much longer the consumer took to accept it than a fast link would.
   */
  count(bytes: number, lateMs: number): void {
    const sample = this.#sample;
    sample.bytes += bytes;
    sample.lateMs += lateMs;
    if (sample.bytes < sample.bytesMax) return;
    const msPerByte = (this.#now() - sample.startMs) / sample.bytes;
    if (this.quality === undefined) this.#plainMsPerByte = msPerByte;
    // A busy CPU at either end also makes the sender wait, and compression would keep it busy.
    const isUseless =
      this.quality !== undefined && msPerByte > this.#plainMsPerByte * COMPRESSED_TIME_SHARE_MAX;
    const level = isUseless ? 0 : this.#level + (sample.lateMs > 0 ? 1 : -1);
    this.#level = Math.min(Math.max(level, 0), this.#qualities.length - 1);
    const bytesMax = isUseless ? PLAIN_SAMPLE_BYTES : LINK_SAMPLE_BYTES;
    this.#sample = { startMs: this.#now(), bytesMax, bytes: 0, lateMs: 0 };
  }
}
