import type { Clock } from "../../base/clock.ts";
import { BLOB_FRAME_BYTES_MIN } from "./limits.ts";

/** Time over which the rate of a stream is measured. */
const SAMPLE_MS = 1_000;

/** Frames for each sample. The socket's buffers make a link seem faster than it is. */
const FRAMES_PER_SAMPLE = 16;

/**
 * Splits the blocks of one stream into frames that its link carries in a moment. Both sides measure
 * silence between frames, and a whole block can take longer than they wait. A fast link soon gets
 * whole blocks, which cost less CPU time.
 */
export class FrameSplitter {
  readonly #clock: Pick<Clock, "monotonic">;
  /** The bytes that were sent recently. Their weight falls with their age. */
  #recentBytes = 0;
  #measuredAtMs: number;

  constructor(clock: Pick<Clock, "monotonic">) {
    this.#clock = clock;
    this.#measuredAtMs = clock.monotonic();
  }

  /** Send each frame before asking for the next. */
  *split(block: Uint8Array): Generator<Uint8Array, void> {
    for (let rest = block; rest.length > 0;) {
      const nowMs = this.#clock.monotonic();
      this.#recentBytes *= Math.exp((this.#measuredAtMs - nowMs) / SAMPLE_MS);
      this.#measuredAtMs = nowMs;
      const bytes = Math.max(this.#recentBytes / FRAMES_PER_SAMPLE, BLOB_FRAME_BYTES_MIN);
      // A short remainder joins this frame.
      const frame = rest.length < 1.25 * bytes ? rest : rest.subarray(0, Math.floor(bytes));
      rest = rest.subarray(frame.length);
      this.#recentBytes += frame.length;
      yield frame;
    }
  }
}
