import type { ConfChange, ConfState, LogIndex, NodeId, Role, Term } from "@waggle/raft-core";
import { notify } from "./guards/observers.ts";
import type { StateDifference } from "./state-machine.ts";

/** Events of a node. */
export type RaftNodeEvent =
  /**
   * This node's role or the known leader changed, or that leader was elected again. `leader` is
   * undefined if no leader is known.
   */
  | {
      readonly type: "role";
      readonly role: Role;
      readonly leader: NodeId | undefined;
      readonly term: Term;
    }
  /**
   * This node is the leader and has applied all entries of earlier terms. `whileLeader` starts its
   * work then.
   */
  | { readonly type: "leading"; readonly term: Term }
  /**
   * The membership changed. Reported before the entry is applied. `change` is undefined if the
   * members came with a snapshot.
   */
  | {
      readonly type: "members";
      readonly index: LogIndex;
      readonly confState: ConfState;
      readonly change: ConfChange | undefined;
    }
  /**
   * On the leader: a round of replication to a learner that will become a voter starts. `status`
   * has its current `match`.
   */
  | {
      readonly type: "member-catching-up";
      readonly node: NodeId;
      readonly round: number;
      readonly match: number;
      readonly lastIndex: number;
    }
  /** A snapshot from the leader replaced the state. */
  | { readonly type: "restored"; readonly index: LogIndex }
  /**
   * A write has waited for its sync longer than `diskStallMs`: `waitingMs`, with `pendingBytes`
   * queued. A leader transfers leadership.
   */
  | { readonly type: "disk-stalled"; readonly waitingMs: number; readonly pendingBytes: number }
  /** The disk completed the pending writes. */
  | { readonly type: "disk-recovered"; readonly stalledMs: number }
  /**
   * The state hashes of members differ. Every member reports it, and again if the set of differing
   * members changes.
   */
  | ({ readonly type: "state-differs" } & StateDifference)
  /** The state divergence is resolved: the affected members agree again, or were removed. */
  | { readonly type: "state-agrees" }
  /**
   * This node was removed from the group, at `index` or before: it found this in its own log, or
   * other members reported it. It rejects calls with `not-a-member` and stops by itself once the
   * others know of the removal; `stop` waits for that. After a restart, this can happen before you
   * subscribe, so check `status` too.
   */
  | { readonly type: "removed"; readonly index: LogIndex }
  /**
   * The store or the state machine failed, and the node stopped. If `error` has the code
   * `log-lost`, the store has lost acknowledged entries, and the member must be replaced. With
   * `wrong-store`, the store belongs to another group.
   */
  | { readonly type: "failed"; readonly error: unknown };

/** Called for each event, in order. If it throws or rejects, the error is logged. */
export type RaftNodeListener = (event: RaftNodeEvent) => void;

/** Delivers events to listeners. If one throws, the error is logged and the others still run. */
export class EventHub {
  readonly #listeners = new Set<{ readonly listener: RaftNodeListener }>();
  readonly #onError: (error: unknown) => void;

  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
  }

  subscribe(listener: RaftNodeListener): () => void {
    const subscription = { listener };
    this.#listeners.add(subscription);
    return () => {
      this.#listeners.delete(subscription);
    };
  }

  emit(event: RaftNodeEvent): void {
    for (const { listener } of [...this.#listeners]) notify(listener, event, this.#onError);
  }
}
