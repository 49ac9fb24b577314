import { BACKLOG_BYTES, BUFFER_BYTES_MAX } from "../limits.ts";
import type { Backlogs, Flow } from "./backlogs.ts";

/**
 * One side of a relayed connection or UDP flow. Node's `pipe` does not pass on resets, and does not
 * keep the boundaries of datagrams.
 */
export abstract class Stream {
  #other: Stream | undefined;
  /** What arrived before `join`. */
  #early: Buffer[] = [];
  #earlyBytes = 0;
  #hasEnded = false;
  #isBroken = false;
  #backlogs: Backlogs | undefined;
  /** Tracks the data that this side has sent and the other has not yet consumed. */
  #flow: Flow | undefined;

  /**
   * Forwards data, the end and resets in both directions. `backlogs` counts the full buffers, and
   * may abort both sides.
   */
  static join(a: Stream, b: Stream, backlogs?: Backlogs): void {
    a.#backlogs = b.#backlogs = backlogs;
    a.#other = b;
    b.#other = a;
    a.#catchUp(b);
    b.#catchUp(a);
  }

  /** Whether this side has failed or was reset. */
  get isBroken(): boolean {
    return this.#isBroken;
  }

  /** Ends both directions with an error. Data that was followed by `end` is still sent. */
  abstract abort(): void;
  /**
   * The chunk is valid only during the call. Returns false if the buffer is full; `onDrain` is
   * called when it is empty again.
   */
  protected abstract write(chunk: Buffer): boolean;
  /** Ends this direction only. */
  protected abstract end(): void;
  protected abstract pause(): void;
  protected abstract resume(): void;

  protected onData(chunk: Buffer): void {
    if (this.#other === undefined) {
      this.#early.push(Buffer.from(chunk));
      this.#earlyBytes += chunk.length;
      if (this.#earlyBytes >= BUFFER_BYTES_MAX) this.pause();
    } else if (!this.#other.write(chunk)) {
      this.pause();
      this.#backlogs?.add((this.#flow ??= { client: "", drop: () => this.#drop() }), BACKLOG_BYTES);
    }
  }

  protected onDrain(): void {
    if (this.#other !== undefined) this.#other.#endBacklog();
    this.#other?.resume();
  }

  protected onEnd(): void {
    this.#hasEnded = true;
    this.#endBacklog();
    this.#other?.end();
  }

  protected onBroken(): void {
    if (this.#isBroken) return;
    this.#isBroken = true;
    this.#endBacklog();
    if (this.#other !== undefined) this.#other.#endBacklog();
    this.#other?.abort();
  }

  #endBacklog(): void {
    if (this.#flow !== undefined) this.#backlogs?.remove(this.#flow);
  }

  #drop(): void {
    this.abort();
    this.onBroken();
  }

  #catchUp(other: Stream): void {
    if (this.#earlyBytes >= BUFFER_BYTES_MAX) this.resume();
    for (const chunk of this.#early) this.onData(chunk);
    this.#early = [];
    if (this.#hasEnded) other.end();
    if (this.#isBroken) other.abort();
  }
}
