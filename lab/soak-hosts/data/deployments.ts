import type { Version } from "./project.ts";

/**
 * What `swarm-node deploy` has said. If it lost its manager, or the rollback failed, the outcome is
 * open.
 */
export type Outcome = "deployed" | "rolled back" | "open";

interface Deployment extends Pick<Version, "flaw"> {
  readonly beganAtMs: number;
  endedAtMs: number;
  outcome: Outcome;
  /**
   * Its jobs on nodes that were away at its end. The managers could not tell those nodes to start
   * nothing.
   */
  unreachableTasks: readonly string[];
}

/** The deployments of the stack by their number, and what follows from their outcomes. */
export class Deployments {
  readonly #all: Deployment[] = [];

  count(outcome: Outcome): number {
    return this.#all.filter((each) => each.outcome === outcome).length;
  }

  /** Returns its number, from 1. */
  begin(flaw: Version["flaw"], nowMs: number): number {
    return this.#all.push({
      flaw,
      beganAtMs: nowMs,
      endedAtMs: Infinity,
      outcome: "open",
      unreachableTasks: [],
    });
  }

  end(number: number, end: Pick<Deployment, "endedAtMs" | "outcome" | "unreachableTasks">): void {
    Object.assign(this.#all[number - 1]!, end);
  }

  /** The deployments that may be the stack's good revision. */
  possible(): number[] {
    const deployed = this.#all.filter(({ outcome }) => outcome === "deployed");
    return this.#all.flatMap(({ flaw, outcome, endedAtMs }, at) => {
      const isReplaced = deployed.some(({ beganAtMs }) => beganAtMs > endedAtMs);
      return flaw !== undefined || outcome === "rolled back" || isReplaced ? [] : [at + 1];
    });
  }

  /** Says why the job of a deployment must not have started after this time. */
  judgeStart(number: number, taskId: string, afterMs: number): string | undefined {
    const { outcome, endedAtMs, unreachableTasks } = this.#all[number - 1]!;
    if (outcome === "open" || afterMs < endedAtMs || unreachableTasks.includes(taskId)) {
      return undefined;
    }
    return `the migration of deployment ${number} started as task ${taskId} after that was ${outcome}`;
  }
}
