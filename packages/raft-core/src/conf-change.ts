import type { NodeId } from "./ids.ts";

/**
 * Change of one node. `add-voter` also promotes a learner; `add-learner` also demotes a voter.
 * `update` changes no member: it is for the application. Node 0 marks a change that the application
 * cancelled; it has no effect.
 */
export interface ConfChangeSingle {
  readonly type: "add-voter" | "add-learner" | "remove" | "update";
  readonly node: NodeId;
}

/**
 * A membership change (raftpb ConfChangeV2). A single change takes effect in one step; several need
 * joint consensus (thesis, 4.3).
 */
export interface ConfChange {
  /**
   * - `auto`: one step for a single change, otherwise joint consensus, which the leader leaves
   *   automatically.
   * - `joint-implicit`: always joint consensus, left automatically.
   * - `joint-explicit`: always joint consensus, left only by another change: `auto` with empty
   *   `changes`.
   */
  readonly transition: "auto" | "joint-implicit" | "joint-explicit";
  /** At most `CHANGES_MAX`, applied in order. */
  readonly changes: readonly ConfChangeSingle[];
  /** Application data; the core does not read it. */
  readonly context: Uint8Array;
}
