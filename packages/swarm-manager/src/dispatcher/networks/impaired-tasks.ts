import type { NetworkMember, Task, View } from "@waggle/swarm-state";
import { impairmentOf } from "../../planner/node-conditions.ts";
import { describeTask } from "./describe.ts";

interface ImpairedGroup {
  readonly taskIds: Set<string>;
  /**
   * Whether these tasks are out of load balancing, because their service has a ready task that is
   * not impaired.
   */
  isExcluded: boolean;
}

/**
 * Takes tasks out of load balancing while a condition of their node impairs them, and their service
 * has other ready tasks. If all ready tasks are impaired they stay in, because they may still
 * respond.
 */
export class ImpairedTasks {
  readonly #byService = new Map<string, ImpairedGroup>();
  /** Services with impaired tasks, of which a task has changed. */
  readonly #changed = new Set<string>();

  /**
   * Converts a task to a network member, taking impairment into account. Call it for each change of
   * a task or its node. `task` is the last version of a deleted task.
   */
  describe(view: View, { id, serviceId }: Task): NetworkMember | undefined {
    const task = view.get("task", id);
    const member = task && describeTask(view, task);
    let impaired = this.#byService.get(serviceId);
    if (impaired !== undefined) this.#changed.add(serviceId);
    if (task === undefined || member?.ready !== true || impairmentOf(view, task) === undefined) {
      impaired?.taskIds.delete(id);
      return member;
    }
    impaired ??= { taskIds: new Set(), isExcluded: hasUnimpairedTask(view, serviceId) };
    this.#byService.set(serviceId, impaired);
    impaired.taskIds.add(id);
    return impaired.isExcluded ? Object.freeze({ ...member, ready: false }) : member;
  }

  /** The tasks to describe again, because the other tasks of their service have changed. */
  takeOutdated(view: View): Task[] {
    const outdated: Task[] = [];
    for (const serviceId of this.#changed) {
      const impaired = this.#byService.get(serviceId);
      if (impaired === undefined || impaired.taskIds.size === 0) this.#byService.delete(serviceId);
      else if (impaired.isExcluded !== hasUnimpairedTask(view, serviceId)) {
        impaired.isExcluded = !impaired.isExcluded;
        for (const task of view.tasksOfService(serviceId)) {
          if (impaired.taskIds.has(task.id)) outdated.push(task);
        }
      }
    }
    this.#changed.clear();
    return outdated;
  }

  clear(): void {
    this.#byService.clear();
    this.#changed.clear();
  }
}

function hasUnimpairedTask(view: View, serviceId: string): boolean {
  for (const task of view.tasksOfService(serviceId)) {
    if (impairmentOf(view, task) === undefined && describeTask(view, task)?.ready === true) {
      return true;
    }
  }
  return false;
}
