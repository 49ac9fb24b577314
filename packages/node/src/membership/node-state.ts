import { oneAtATime } from "@waggle/swarm-state/internal";
import { NodeError } from "../base/errors.ts";
import type { LockedIdentity } from "../base/identity/identity-file.ts";
import type { Member } from "./member.ts";

/**
 * A node whose identity another process holds. It takes no part in the swarm until it is restarted.
 * It does not take over when the original is offline: that may be only a reboot, and the copy of a
 * manager lacks what the original has acknowledged.
 */
export interface DuplicateNode {
  /** The problem, described for users. */
  readonly problem: string;
  stop(): void;
}

/** The state of a running node, which may be a member of a swarm. */
export interface NodeState {
  member: Member | undefined;
  /** Present instead of `member` while a manager waits for the unlock key. */
  locked: LockedIdentity | undefined;
  /**
   * Present instead of `member` if another process runs with the identity in the data directory.
   */
  copy?: DuplicateNode | undefined;
  /** A problem, described for users. Empty if there is none. */
  error: string;
  /**
   * Present while the current change of membership waits for a silent client. It makes that change
   * fail.
   */
  preempt?: (() => void) | undefined;
  /**
   * Runs a change of membership that a user requested.
   * @throws NodeError `unavailable` during another such change, unless it can preempt that one.
   */
  exclusively<T>(change: () => Promise<T>): Promise<T>;
  /** Queues `change` behind all other membership changes. For changes that no user requested. */
  inTurn<T>(change: () => Promise<T>): Promise<T>;
}

export function createNodeState(): NodeState {
  let changes = 0;
  const inTurn = oneAtATime();
  const state: NodeState = {
    member: undefined,
    locked: undefined,
    error: "",
    exclusively: async (change) => {
      if (changes > 0 && state.preempt === undefined) {
        throw new NodeError(
          "unavailable",
          "this node is already joining or leaving a swarm; try again later",
        );
      }
      state.preempt?.();
      state.preempt = undefined;
      changes += 1;
      try {
        return await inTurn(change);
      } finally {
        changes -= 1;
      }
    },
    inTurn,
  };
  return state;
}
