import type { LogIndex, NodeId } from "../ids.ts";
import { READS_WAITING_MAX } from "../limits.ts";

/** A read request: the requesting node, and the context that identifies the response. */
export interface ReadRequest {
  readonly from: NodeId;
  readonly context: Uint8Array;
}

/** A read, with the commit index at the time of the request. */
export interface ConfirmedRead extends ReadRequest {
  readonly index: LogIndex;
}

/**
 * Reads that wait until a quorum has answered a later heartbeat. The leader numbers them. The
 * callers' own bytes cannot identify a read: they may repeat, and an old response must not confirm
 * a new read.
 */
export class ReadQueue {
  #postponed: ReadRequest[] = [];
  #waiting: ConfirmedRead[] = [];
  #confirmed = 0;
  readonly #acknowledged = new Map<NodeId, number>();

  /** Number of reads in the queue, postponed ones included. */
  get waiting(): number {
    return this.#postponed.length + this.#waiting.length;
  }
  get full(): boolean {
    return this.waiting >= READS_WAITING_MAX;
  }
  /** Number of the newest waiting read, which heartbeats carry; 0 when none waits. */
  get round(): number {
    return this.#waiting.length === 0 ? 0 : this.newest;
  }
  /** Number of the newest read of this term. */
  get newest(): number {
    return this.#confirmed + this.#waiting.length;
  }

  /** Holds a read until the leader has committed an entry of its own term. */
  postpone(request: ReadRequest): void {
    this.#postponed.push(request);
  }

  takePostponed(): readonly ReadRequest[] {
    const postponed = this.#postponed;
    this.#postponed = [];
    return postponed;
  }

  wait(read: ConfirmedRead): void {
    this.#waiting.push(read);
  }

  acknowledge(from: NodeId, round: number): void {
    this.#acknowledged.set(from, Math.max(round, this.acknowledgedBy(from)));
  }

  acknowledgedBy(id: NodeId): number {
    return this.#acknowledged.get(id) ?? 0;
  }

  /** Removes and returns the reads up to number `round`. */
  takeConfirmed(round: number): readonly ConfirmedRead[] {
    const count = Math.min(round, this.newest) - this.#confirmed;
    if (count <= 0) return [];
    this.#confirmed += count;
    return this.#waiting.splice(0, count);
  }

  /** Drops all reads at the end of the term. The callers must ask again. */
  clear(): void {
    this.#postponed = [];
    this.#waiting = [];
    this.#confirmed = 0;
    this.#acknowledged.clear();
  }
}
