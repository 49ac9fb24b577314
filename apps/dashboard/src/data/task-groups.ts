import { type Signal, signal } from "@preact/signals";
import type { TaskRow } from "@waggle/node/internal/dashboard";

interface Group {
  readonly tasks: Map<string, TaskRow>;
  readonly revision: Signal<number>;
}

/**
 * Tasks by node or by service. A component that reads a group is re-rendered only when that group
 * changes.
 */
export class TaskGroups {
  readonly #groups = new Map<string, Group>();
  readonly #sizeMax: number;

  /** A full group drops its oldest task. */
  constructor(sizeMax = Infinity) {
    this.#sizeMax = sizeMax;
  }

  /** Increases with each change of the group. */
  revision(key: string): number {
    return this.#group(key).revision.value;
  }

  list(key: string): TaskRow[] {
    this.revision(key);
    return [...this.#group(key).tasks.values()];
  }

  set(key: string, task: TaskRow): void {
    const { tasks, revision } = this.#group(key);
    const [oldest = ""] = tasks.set(task.id, task).keys();
    if (tasks.size > this.#sizeMax) tasks.delete(oldest);
    revision.value += 1;
  }

  delete(key: string, taskId: string): void {
    const group = this.#groups.get(key);
    if (group?.tasks.delete(taskId) === true) group.revision.value += 1;
  }

  /** Removes the group of a deleted node or service. */
  deleteGroup(key: string): void {
    this.#groups.delete(key);
  }

  #group(key: string): Group {
    const group = this.#groups.get(key) ?? {
      tasks: new Map<string, TaskRow>(),
      revision: signal(0),
    };
    this.#groups.set(key, group);
    return group;
  }
}
