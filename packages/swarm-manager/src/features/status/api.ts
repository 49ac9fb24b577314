import type { ReadOptions } from "../../control/api.ts";
import type { NamedObject } from "../../rules/format.ts";

/** One cause for concern. Its texts are for people, and can contain user-supplied names. */
export interface Concern {
  /** The code of a risk, or the cause of a problem. Later releases add codes. */
  readonly code: string;
  /** Absent if it concerns the whole swarm. Empty for the services outside of stacks. */
  readonly stack?: string | undefined;
  readonly text: string;
  /** The command or Compose key that removes it. */
  readonly advice: string;
}

/** A service of which no task would be left. */
export interface ServiceLoss {
  readonly name: string;
  readonly stack: string;
  /**
   * Why it would not start elsewhere by itself: the codes of risks, or `cluster-member`. Empty if
   * it would.
   */
  readonly reasons: readonly string[];
}

/** A volume or host path that would be lost. */
export interface DataLoss {
  readonly name: string;
  readonly stack: string;
  /** What has the newest data on other machines. Absent if all of it would be lost. */
  readonly survivor?: "standby" | "backup" | "cluster" | undefined;
  /** The age of the standby copy or the backup. Later writes would be lost. */
  readonly ageMs?: number | undefined;
}

/** What the loss of one machine would cost. */
export interface MachineLoss {
  readonly node: NamedObject;
  /** Whether it is down already. */
  readonly isDown: boolean;
  /** Whether the other managers would be no majority, so that nothing could be replaced. */
  readonly losesQuorum: boolean;
  readonly services: readonly ServiceLoss[];
  readonly data: readonly DataLoss[];
}

/** How many objects of one kind work. */
export interface WorkingCount {
  readonly working: number;
  readonly total: number;
}

/** Whether everything runs, what the loss of each machine would cost, and what to do. */
export interface SwarmStatus {
  readonly nodes: WorkingCount;
  readonly managers: WorkingCount;
  /** A service works if all its replicas run. Jobs are left out. */
  readonly services: WorkingCount;
  /** The age of the last complete backup. */
  readonly backupAgeMs?: number | undefined;
  /** What is wrong now. Alerts report the same problems once they have lasted. */
  readonly problems: readonly Concern[];
  /** What works now, but would make a failure worse. */
  readonly risks: readonly Concern[];
  /** The risks that all services concerned have accepted. */
  readonly accepted: readonly Concern[];
  /** The machines whose loss would cost something, the worst first. */
  readonly losses: readonly MachineLoss[];
  /** False if a list was cut, or the time for the computation ran out. */
  readonly isComplete: boolean;
}

/** Reads of the swarm's status. */
export interface StatusReads {
  /**
   * The status of the swarm, or of one stack in it. With `seenVersion: 0`, it also responds without
   * a quorum, and reports that as a problem. A user of some stacks gets only those.
   * @throws ControlError `not-found` for an unknown stack.
   */
  getStatus(
    request: { readonly stack?: string | undefined },
    options?: ReadOptions,
  ): Promise<SwarmStatus>;
}
