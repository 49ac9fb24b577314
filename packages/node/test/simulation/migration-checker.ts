import type { ChangeEvent, Deployment, Task, View } from "@waggle/swarm-state";
import type { ProgramEvent } from "../../src/testing/index.ts";
import { MIGRATION, SHOP } from "./shop.ts";

interface Attempt {
  task: Task;
  /** The deployment that was the latest when the task was created. */
  readonly number: number;
  /** The managers could not know what the task does, or a user told them not to care. */
  isExcused: boolean;
  hasStarted?: true;
}

/**
 * Checks that deployments take turns, and that a migration neither starts after its rollback, nor
 * is stopped half way, nor starts again without a command.
 */
export class MigrationChecker {
  readonly #fail: (text: string) => void;
  readonly #attempts = new Map<string, Attempt>();
  #latest: Deployment | undefined;
  #index = 0;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  onApplied({ index, changes, restored }: ChangeEvent, view: View): void {
    if (index <= this.#index) return;
    this.#index = index;
    const before = this.#latest;
    const stack = view.byName("stack", SHOP);
    const latest = (this.#latest = stack?.deployment);
    if (restored || latest === undefined) {
      this.#attempts.clear();
      return;
    }
    const isNext = before?.state === "deploying" && latest.number > before.number;
    if (isNext && latest.rollbackTo === undefined && latest.isForced !== true) {
      this.#fail(`deployment ${latest.number} did not wait for the one before it`);
    }
    for (const attempt of this.#attempts.values()) {
      const node = view.get("node", attempt.task.nodeId);
      const isLost = attempt.task.nodeId !== "" && node?.status.state !== "ready";
      const isForced = latest.isForced === true && latest.number > attempt.number;
      attempt.isExcused ||= isLost || isForced || node?.spec.availability === "drain";
    }
    for (const { object } of changes) {
      if (object.kind === "task" && object.service.name === MIGRATION) this.#take(object, latest);
    }
  }

  onProgram({ type, task }: ProgramEvent): void {
    const attempt = this.#attempts.get(task.id);
    if (type !== "start" || attempt === undefined) return;
    const earlier = [...this.#attempts.values()].find(
      ({ number, hasStarted, task: other }) =>
        hasStarted && number === attempt.number && other.serviceId === task.serviceId,
    );
    if (earlier) this.#fail(`task ${task.id} repeats the migration ${earlier.task.id}`);
    attempt.hasStarted = true;
    if (attempt.isExcused) return;
    const { number = 0, rollbackTo, state } = this.#latest ?? {};
    if (number > attempt.number && rollbackTo !== undefined && state === "deployed") {
      this.#fail(`task ${task.id} of a migration starts after rollback ${number}`);
    }
  }

  #take(task: Task, { number, rollbackTo }: Deployment): void {
    const known = this.#attempts.get(task.id);
    const attempt = known ?? { task, number, isExcused: false };
    const was = known?.task.desiredState;
    attempt.task = task;
    this.#attempts.set(task.id, attempt);
    if (attempt.isExcused || was === task.desiredState) return;
    if (task.desiredState === "running" && rollbackTo !== undefined) {
      this.#fail(`rollback ${number} lets task ${task.id} of a migration start`);
    }
    const isOfLater = number > attempt.number && task.stopCause?.startsWith("node-") !== true;
    if (was === "running" && task.status.state === "running" && isOfLater) {
      this.#fail(`deployment ${number} stops task ${task.id} of a migration half way`);
    }
  }
}
