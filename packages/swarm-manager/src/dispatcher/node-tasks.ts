import type { Service, Task, View } from "@waggle/swarm-state";
import { deepEqual } from "../internal/deep-equal.ts";
import { isLive, wasAssigned } from "../planner/task-predicates.ts";
import { newPathsOf } from "../rules/new-paths.ts";
import { workingRoutesOf } from "../rules/working-routes.ts";
import { ASSIGNMENTS_PER_MESSAGE_MAX } from "./limits.ts";

/**
 * Tracks the tasks of one node: those that its agent has, and changes to send. A task that has to
 * start is sent only when the node is connected to the task's networks.
 */
export class NodeTasks {
  readonly #view: () => View;
  readonly #sent = new Map<string, Task>();
  /** Changes to send, by task id. `undefined` removes the task. */
  readonly #waiting = new Map<string, Task | undefined>();
  /** Ids of the node's networks. */
  #networkIds: ReadonlySet<string> = new Set();

  constructor(view: () => View) {
    this.#view = view;
  }

  get isWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Starts again with the tasks that can be sent or were sent before, and returns them. */
  restart(tasks: Iterable<Task>, networkIds: ReadonlySet<string>): readonly Task[] {
    this.#networkIds = networkIds;
    this.#waiting.clear();
    const before = new Set(this.#sent.keys());
    this.#sent.clear();
    for (const task of tasks) {
      if (before.has(task.id) || this.#canBeSent(task)) {
        this.#sent.set(task.id, asAssigned(this.#view(), task));
      }
    }
    return [...this.#sent.values()];
  }

  /** Changes the node's networks. `tasks` are all tasks of the node. */
  setNetworks(networkIds: ReadonlySet<string>, tasks: Iterable<Task>): void {
    this.#networkIds = networkIds;
    for (const task of tasks) this.note(task);
  }

  /**
   * Processes a new or changed task. Returns false if there is nothing to send, e.g. if only its
   * status changed.
   */
  note(stored: Task): boolean {
    const task = asAssigned(this.#view(), stored);
    if (!this.#sent.has(task.id) && !this.#canBeSent(task)) {
      this.#waiting.delete(task.id);
      return false;
    }
    const known = this.#waiting.get(task.id) ?? this.#sent.get(task.id);
    const matters = known === undefined || !isSameAssignment(known, task);
    if (matters || this.#waiting.has(task.id)) this.#waiting.set(task.id, task);
    return matters;
  }

  noteRemoval(taskId: string): boolean {
    const isKnown = this.#sent.has(taskId);
    if (isKnown) this.#waiting.set(taskId, undefined);
    else this.#waiting.delete(taskId);
    return isKnown;
  }

  /** Changes for one message, at most `ASSIGNMENTS_PER_MESSAGE_MAX`. */
  take(): { readonly tasks: readonly Task[]; readonly removedTaskIds: readonly string[] } {
    const tasks: Task[] = [];
    const removedTaskIds: string[] = [];
    for (const [id, task] of this.#waiting) {
      if (tasks.length + removedTaskIds.length >= ASSIGNMENTS_PER_MESSAGE_MAX) break;
      this.#waiting.delete(id);
      if (task === undefined) {
        removedTaskIds.push(id);
        this.#sent.delete(id);
      } else {
        tasks.push(task);
        this.#sent.set(id, task);
      }
    }
    return { tasks, removedTaskIds };
  }

  /**
   * Whether the task can be sent to the agent. An accepted task stays with the agent even if the
   * node's networks change. A task that has to stop needs no networks.
   */
  #canBeSent(task: Task): boolean {
    if (!wasAssigned(task)) return false;
    if (task.status.state !== "assigned" || !isLive(task)) return true;
    return (task.addresses ?? []).every(({ networkId }) => this.#networkIds.has(networkId));
  }
}

export function hasManyReplicas({ spec: { mode } }: Service): boolean {
  return mode.type === "replicated" && mode.replicas > 1;
}

function asAssigned(view: View, stored: Task): Task {
  const service = view.get("service", stored.serviceId);
  const newPaths = newPathsOf(view, stored);
  let task = service && hasManyReplicas(service) ? { ...stored, isOneOfMany: true } : stored;
  if (newPaths !== undefined) task = { ...task, newPaths };
  const workingRoutes = workingRoutesOf(view, stored);
  if (workingRoutes !== undefined) task = { ...task, workingRoutes };
  // Keep the task running: after a node comes back, its agent must wait for the leader to decide
  // whether to keep the task.
  return task.mayStay === true ? { ...task, desiredState: "running" } : task;
}

/**
 * Whether two versions of a task mean the same for the agent. It needs neither the status nor times
 * and versions.
 */
function isSameAssignment(a: Task, b: Task): boolean {
  return (
    a.desiredState === b.desiredState &&
    a.specVersion === b.specVersion &&
    a.slot === b.slot &&
    a.isOneOfMany === b.isOneOfMany &&
    deepEqual(a.workingRoutes, b.workingRoutes) &&
    deepEqual(a.spec, b.spec) &&
    deepEqual(a.service, b.service) &&
    deepEqual(a.keptVolumes, b.keptVolumes) &&
    deepEqual(a.addresses, b.addresses) &&
    deepEqual(a.hostPorts, b.hostPorts)
  );
}
