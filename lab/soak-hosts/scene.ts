import type { Random } from "@waggle/simkit";
import type { Alerts } from "./alerts.ts";
import type { Stack } from "./data/stack.ts";
import type { Machine } from "./machine.ts";
import type { Journal } from "./standby/journal.ts";
import type { Swarm } from "./swarm.ts";
import type { Users } from "./users.ts";

/** What all rounds share. */
export interface Cast {
  readonly swarm: Swarm;
  readonly users: Users;
  readonly stack: Stack;
  readonly journal: Journal;
  readonly alerts: Alerts;
}

export interface Scene extends Cast {
  /** No other fault of the round has this machine. */
  readonly machine: Machine;
  /** The id and the role of its node before the round. */
  readonly nodeId: string;
  readonly role: Machine["role"];
  readonly random: Random;
  /** Resolves when the fault has lasted long enough. */
  readonly hold: () => Promise<void>;
}

export type Fault = {
  readonly name: string;
  /** How often it is drawn, compared with others. Default: 1. */
  readonly weight?: number;
  /** The role that the machine must have. */
  readonly role?: Machine["role"];
  /** The names of the machines that it can concern. Default: all. */
  readonly hosts?: readonly string[];
  /**
   * It changes the members, or loses a manager's data. A round has one of these at most: two can
   * end the quorum.
   */
  readonly changesMembers?: true;
  /** It is over before the other faults of the round begin. */
  readonly isFirst?: true;
  /** It concerns all machines. Its round has no other fault, and users change nothing. */
  readonly hasOwnRound?: true;
  /** For the output, if it has its own round. Default: all managers. */
  readonly target?: string;
  /** It concerns the stack, and not its machine. A round has it once at most. */
  readonly isOfStack?: true;
} & (
  | {
      /** Causes the fault and heals it. */
      readonly play: (scene: Scene) => Promise<void>;
    }
  | {
      /**
       * Runs before the faults of the round. Resolves to the function that causes the fault and
       * heals it.
       */
      readonly prepare: (scene: Scene) => Promise<() => Promise<void>>;
    }
);
