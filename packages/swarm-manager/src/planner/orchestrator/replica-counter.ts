import type { Task, View } from "@waggle/swarm-state";
import { COUNTED_TASKS_PER_PLAN_MAX } from "../limits.ts";
import { LiveReplicas } from "./live-replicas.ts";
import { isLive } from "../task-predicates.ts";

/** Counts the replicas of a large replicated service over several plans. */
export class ReplicaCounter {
  readonly live: LiveReplicas = new LiveReplicas([]);
  readonly #serviceId: string;
  /** Slots with a task that is neither live nor marked for removal. */
  readonly #usedSlots = new Set<number>();
  /** The last task that was read; `undefined` when all were. */
  #lastRead: string | undefined = "";

  constructor(serviceId: string) {
    this.#serviceId = serviceId;
  }

  get isDone(): boolean {
    return this.#lastRead === undefined;
  }

  /** Reads and returns the next tasks. */
  read(view: View): Task[] {
    const tasks: Task[] = [];
    for (const task of view.tasksOfService(this.#serviceId, this.#lastRead)) {
      if (tasks.length === COUNTED_TASKS_PER_PLAN_MAX) return tasks;
      this.#lastRead = task.id;
      this.set(task.id, task);
      tasks.push(task);
    }
    this.#lastRead = undefined;
    return tasks;
  }

  /** Call it for each changed task; with `undefined` for a deleted one. */
  set(id: string, task: Task | undefined): void {
    this.live.set(id, task);
    if (task !== undefined && !isLive(task) && task.desiredState !== "remove") {
      this.#usedSlots.add(task.slot);
    }
  }

  /**
   * Returns the number of replicas, or `undefined` if a replica may have no live task. Whether it
   * counts then depends on its restart policy.
   */
  count(): number | undefined {
    for (const slot of this.#usedSlots) if (!this.live.has(slot)) return undefined;
    return this.live.slots;
  }
}
