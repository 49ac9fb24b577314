/**
 * This manager's Raft node, as a manager needs it. A `RaftNode` of `@waggle/raft` implements it.
 */
export interface RaftPort {
  status(): RaftPortStatus;
  /** Resolves when this node has applied everything that was committed before the call. */
  read(): Promise<unknown>;
  /**
   * Adds a learner. Works only on the leader, like the next three methods. `context` is passed to
   * every member in the `members` event. An error with `outcome: "unknown"` means that the change
   * may still take effect.
   */
  addLearner(raftId: number, context: Uint8Array): Promise<unknown>;
  /** Resolves when the learner is a voter. Rejects if it does not catch up. */
  promoteMember(raftId: number, options?: { readonly signal?: AbortSignal }): Promise<unknown>;
  /** Removes a member. Does nothing if the id is not a member. */
  removeMember(raftId: number): Promise<unknown>;
  /** Resolves when another member is the leader. */
  transferLeadership(): Promise<unknown>;
  /** Calls `listener` for every event, in order. Returns an unsubscribe function. */
  subscribe(listener: (event: RaftPortEvent) => void): () => void;
  /** Transfers leadership if this node is the leader, then stops. */
  stop(): Promise<void>;
}

/** The state of a Raft node. */
export interface RaftPortStatus {
  readonly id: number;
  /** Undefined while there is no known leader. */
  readonly leader: number | undefined;
  readonly core: {
    readonly role: string;
    /** The members, as of the last applied entry. */
    readonly confState: {
      readonly voters: readonly number[];
      readonly learners: readonly number[];
    };
    /** The other members, as the leader sees them. Empty on followers. */
    readonly peers: readonly { readonly id: number; readonly recentlyActive: boolean }[];
  };
  /** The result of the comparison of state hashes. Without it, `explain` shows none. */
  readonly stateCheck?: {
    readonly agreedIndex: number | undefined;
    readonly difference:
      | {
          readonly index: number;
          readonly members: readonly number[];
          readonly hasMajority: boolean;
        }
      | undefined;
  };
}

/** Events of the Raft group. A manager uses the first five types and ignores the others. */
export type RaftPortEvent =
  /** This node's role or the known leader changed, or that leader was elected again. */
  | { readonly type: "role"; readonly role: string; readonly leader: number | undefined }
  /** This node is the leader and has applied all entries of earlier leaders. */
  | { readonly type: "leading" }
  /** The members changed. `change` is undefined if a snapshot changed them. */
  | { readonly type: "members"; readonly change: MembersChange | undefined }
  /** This node was removed from the group and stops. */
  | { readonly type: "removed" }
  /** The log or the state machine failed, and this node has stopped. */
  | { readonly type: "failed"; readonly error: unknown }
  | { readonly type: "restored" | "member-catching-up" | "disk-stalled" | "disk-recovered" }
  | { readonly type: "state-differs" | "state-agrees" };

interface MembersChange {
  readonly changes: readonly { readonly type: string; readonly node: number }[];
  readonly context: Uint8Array;
}
