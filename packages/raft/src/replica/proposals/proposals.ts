import type { LogIndex, Term } from "@waggle/raft-core";
import type { RaftNodeLimits } from "../../options.ts";
import type { Recorder } from "../../telemetry/recorder.ts";
import { type ProposalPlace, RaftNodeError } from "../../errors.ts";
import { stoppedError, whyStopped } from "../base/call-errors.ts";

/** The position of an entry in the log. */
export interface EntryPosition extends ProposalPlace {
  readonly term: Term;
}

/** The result of a proposal. */
export interface ProposalResult<R = unknown> {
  readonly index: LogIndex;
  /** The value that the state machine's `apply` returned for it. */
  readonly result: R;
}

interface PendingProposal {
  readonly data: Uint8Array;
  /** Settles the promise once. */
  readonly settle: (outcome: ProposalResult | RaftNodeError) => void;
  readonly isSettled: () => boolean;
  /** Time from the recorder. */
  readonly proposedMs: number;
  /** Set once Raft accepted it. */
  place: EntryPosition | undefined;
  onPlaced: ((place: EntryPosition) => void) | undefined;
}

/**
 * The proposals of this node. They are queued until Raft accepts them, all in one batch. Then they
 * are identified by term and index until the entry at that index is applied. A proposal that its
 * caller aborted after that still counts towards the limits, because it still uses log and disk.
 */
export class Proposals {
  readonly #limits: RaftNodeLimits;
  readonly #recorder: Recorder;
  #waiting: PendingProposal[] = [];
  /** By index. */
  readonly #inFlight = new Map<number, PendingProposal>();
  /** Proposals whose commit time is not measured yet, oldest first. */
  #uncommitted: PendingProposal[] = [];
  #count = 0;
  #bytes = 0;
  #isHeld = false;
  #idle = Promise.withResolvers<undefined>();

  constructor(limits: RaftNodeLimits, recorder: Recorder) {
    this.#limits = limits;
    this.#recorder = recorder;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  get hasInFlight(): boolean {
    return this.#inFlight.size > 0;
  }

  /**
   * Refuses new proposals (`transfer-in-progress`) until `release`. Resolves when those in flight
   * are complete.
   */
  hold(): Promise<undefined> {
    if (!this.#isHeld) this.#idle = Promise.withResolvers();
    this.#isHeld = true;
    if (this.#count === 0) this.#idle.resolve(undefined);
    return this.#idle.promise;
  }

  release(): void {
    this.#isHeld = false;
  }

  /**
   * Queues a proposal. The promise settles exactly once. `onPlaced` is called if Raft accepts it.
   */
  add(
    data: Uint8Array,
    signal: AbortSignal | undefined,
    onPlaced?: (place: EntryPosition) => void,
  ): Promise<ProposalResult> {
    if (this.#isHeld) {
      const reason = "leadership is being handed over";
      return Promise.reject(new RaftNodeError("transfer-in-progress", reason));
    }
    if (this.#count >= this.#limits.pendingProposalsMax) {
      return Promise.reject(overloaded(`${this.#count} proposals have no result yet`));
    }
    if (this.#count > 0 && this.#bytes + data.byteLength > this.#limits.pendingBytesMax) {
      return Promise.reject(overloaded(`${this.#bytes} bytes of proposals wait`));
    }
    const { promise, pending } = this.#open(data, signal);
    pending.onPlaced = onPlaced;
    this.#waiting.push(pending);
    return promise;
  }

  /** Tracks an entry that Raft has already accepted. */
  track(place: EntryPosition): Promise<ProposalResult> {
    const { promise, pending } = this.#open(new Uint8Array(0), undefined);
    this.#trackInFlight(pending, place);
    return promise;
  }

  /**
   * Passes all queued proposals to `take`, which returns the position of the first one. If it
   * throws, all of them are refused.
   */
  flush(take: (data: readonly Uint8Array[]) => EntryPosition): void {
    const waiting = this.#waiting.filter(({ isSettled }) => !isSettled());
    this.#waiting = [];
    if (waiting.length === 0) return;
    try {
      const first = take(waiting.map(({ data }) => data));
      for (const [at, pending] of waiting.entries()) {
        this.#trackInFlight(pending, { index: first.index + at, term: first.term });
      }
      if (this.#recorder.isMeasuring) this.#uncommitted.push(...waiting);
    } catch (error) {
      if (!(error instanceof RaftNodeError)) {
        // An unexpected error stops the node, which then settles these proposals.
        this.#waiting = waiting;
        throw error;
      }
      for (const { settle } of waiting) settle(error);
    }
  }

  /**
   * Called when the group has committed entries up to this index. They may not be durable on this
   * node yet.
   */
  committed(through: LogIndex): void {
    const isLater = ({ place }: PendingProposal): boolean =>
      place !== undefined && place.index > through;
    const first = this.#uncommitted.findIndex(isLater);
    const committed = this.#uncommitted.splice(0, first === -1 ? Infinity : first);
    for (const { proposedMs } of committed) this.#recorder.committed(proposedMs);
  }

  /**
   * Called when an entry was applied. A proposal of this node with the same index and another term
   * was overwritten.
   */
  applied(place: { readonly index: LogIndex; readonly term: Term }, result: unknown): void {
    const pending = this.#inFlight.get(place.index);
    if (pending === undefined) return;
    this.#inFlight.delete(place.index);
    if (pending.place?.term === place.term) {
      // Membership changes have no data and are not measured.
      if (pending.data.byteLength > 0) this.#recorder.answered(pending.proposedMs);
      pending.settle({ index: place.index, result });
    } else {
      pending.settle(overwritten());
    }
  }

  /**
   * Settles the proposals not known to be committed. Their outcome is unknown, since another leader
   * may still commit them.
   */
  onLeadershipLost(after: number): void {
    this.#uncommitted = [];
    this.#rejectWhere((index) => index > after);
  }

  /** Settles the proposals that a snapshot skipped over. Whether it includes them is unknown. */
  onStateReplaced(through: number): void {
    this.#rejectWhere((index) => index <= through);
  }

  /** Settles all proposals. */
  stop(cause?: unknown): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { settle } of waiting) settle(stoppedError(cause));
    for (const { settle, place } of this.#inFlight.values()) {
      const details = { outcome: "unknown", place, cause } as const;
      settle(new RaftNodeError("stopped-in-flight", whyStopped(cause), details));
    }
    this.#inFlight.clear();
  }

  #rejectWhere(isLost: (index: number) => boolean): void {
    for (const [index, pending] of this.#inFlight) {
      if (!isLost(index)) continue;
      this.#inFlight.delete(index);
      pending.settle(leadershipLost(pending));
    }
  }

  /** Sets the position of an accepted proposal and tracks it until that entry is applied. */
  #trackInFlight(pending: PendingProposal, place: EntryPosition): void {
    pending.place = place;
    this.#inFlight.set(place.index, pending);
    pending.onPlaced?.(place);
  }

  #open(
    data: Uint8Array,
    signal: AbortSignal | undefined,
  ): { readonly promise: Promise<ProposalResult>; readonly pending: PendingProposal } {
    const { promise, resolve, reject } = Promise.withResolvers<ProposalResult>();
    let settled = false;
    const answer = (outcome: ProposalResult | RaftNodeError): void => {
      signal?.removeEventListener("abort", abort);
      if (outcome instanceof RaftNodeError) reject(outcome);
      else resolve(outcome);
    };
    const settle = (outcome: ProposalResult | RaftNodeError): void => {
      if (settled) return;
      settled = true;
      this.#count -= 1;
      if (this.#count === 0) this.#idle.resolve(undefined);
      this.#bytes -= data.byteLength;
      answer(outcome);
    };
    const pending: PendingProposal = {
      data,
      settle,
      isSettled: () => settled,
      proposedMs: this.#recorder.proposed(),
      place: undefined,
      onPlaced: undefined,
    };
    const abort = (): void => {
      const { place } = pending;
      const outcome = place === undefined ? "refused" : "unknown";
      const details = { outcome, place, cause: signal?.reason as unknown } as const;
      const error = new RaftNodeError("aborted", "the caller aborted the proposal", details);
      if (place === undefined) settle(error);
      else answer(error);
    };
    this.#count += 1;
    this.#bytes += data.byteLength;
    if (signal?.aborted === true) {
      const cause: unknown = signal.reason;
      settle(new RaftNodeError("aborted", "the signal was already aborted", { cause }));
    } else {
      signal?.addEventListener("abort", abort, { once: true });
    }
    return { promise, pending };
  }
}

function overloaded(message: string): RaftNodeError {
  return new RaftNodeError("overloaded", message);
}

function leadershipLost({ place }: PendingProposal): RaftNodeError {
  const reason = "another member leads, or may soon";
  return new RaftNodeError("leadership-lost", reason, { outcome: "unknown", place });
}

function overwritten(): RaftNodeError {
  const reason = "another leader's entry was committed in the place of the proposal";
  return new RaftNodeError("leadership-lost", reason);
}
