import { hasEnded, type Task, type View } from "@waggle/swarm-state";
import { localSourcesOf, taskReasonOf } from "@waggle/swarm-state/internal";
import { addTo, deleteFrom } from "../../internal/maps.ts";
import { versionKey } from "../node-usage.ts";
import type { ChangedIds } from "../planner.ts";
import { isLive, isUnassigned } from "../task-predicates.ts";
import { hasOwnData } from "../volumes/own-data.ts";
import { WaitingGroup } from "./waiting-group.ts";

/** A pseudo-id for address exhaustion, used beside node and service ids in {@link causesOf}. */
const FREE_ADDRESSES = "free addresses";

/**
 * The tasks that wait for the scheduler. Computed from the state and updated with each change, so
 * that a plan does not read those that still cannot be placed.
 */
export class WaitingTasks {
  readonly #tasks = new Map<string, Task>();
  /** Tasks without a node, by {@link groupKey}. */
  readonly #groups = new Map<string, WaitingGroup>();
  /** Tasks of global services, by each of their {@link causesOf}. */
  readonly #byCause = new Map<string, Set<Task>>();
  readonly #due = new Set<Task>();
  #hasRead = false;

  /** Updates the table for the changed objects; without `changed` for the whole state. */
  update(view: View, changed: ChangedIds | undefined): void {
    const isWhole = changed === undefined || (changed.portion === undefined && !this.#hasRead);
    this.#hasRead = true;
    if (isWhole || changed.portion?.isFirst === true) {
      for (const each of [this.#tasks, this.#groups, this.#byCause, this.#due]) each.clear();
    }
    if (isWhole) {
      for (const state of ["new", "pending"]) {
        for (const task of view.listBy("task", "state", state)) this.#add(task);
      }
      return;
    }
    const causes = new Set([...changed.nodes, ...changed.services]);
    if (causes.size > 0) causes.add(FREE_ADDRESSES);
    for (const id of changed.tasks) {
      const task = view.get("task", id);
      // An unchanged task is listed only to continue an earlier plan, and frees no resources.
      // Treating it as a change would requeue the tasks of its node that were already checked.
      const isUnchanged = task !== undefined && task === this.#tasks.get(id);
      this.#replace(id, task);
      if (isUnchanged || this.#byCause.size === 0) continue;
      if (task !== undefined) causes.add(task.nodeId);
      if (task === undefined || hasEnded(task)) causes.add(FREE_ADDRESSES);
    }
    for (const cause of causes) {
      for (const task of this.#byCause.get(cause) ?? []) this.#due.add(task);
    }
  }

  /**
   * Tasks that must be checked one by one: those that were stopped, and those of global services
   * that may fit now. Call {@link checked} for each.
   */
  due(): Iterable<Task> {
    return this.#due;
  }

  checked(task: Task): void {
    this.#due.delete(task);
  }

  /** Oldest first. */
  groups(): readonly WaitingGroup[] {
    return Array.from(this.#groups, ([key, group]) => ({
      key,
      group,
      atMs: group.oldest()?.createdAtMs ?? 0,
    }))
      .sort((a, b) => a.atMs - b.atMs || (a.key < b.key ? -1 : 1))
      .map(({ group }) => group);
  }

  #replace(id: string, task: Task | undefined): void {
    const before = this.#tasks.get(id);
    if (before !== task) {
      if (before !== undefined) this.#delete(before);
      if (task !== undefined && isUnassigned(task)) this.#add(task);
    } else if (task !== undefined && !needsNode(task)) {
      // The change of an earlier plan was dropped.
      this.#due.add(task);
    }
  }

  #add(task: Task): void {
    if (task.desiredState === "remove") return;
    this.#tasks.set(task.id, task);
    if (!needsNode(task)) {
      this.#due.add(task);
      for (const cause of causesOf(task)) addTo(this.#byCause, cause, task);
      return;
    }
    this.#groups.getOrInsertComputed(groupKey(task), () => new WaitingGroup()).add(task);
  }

  #delete(task: Task): void {
    this.#tasks.delete(task.id);
    if (!needsNode(task)) {
      this.#due.delete(task);
      for (const cause of causesOf(task)) deleteFrom(this.#byCause, cause, task);
      return;
    }
    const key = groupKey(task);
    const group = this.#groups.get(key);
    group?.delete(task);
    if (group?.size === 0) this.#groups.delete(key);
  }
}

/**
 * The key of a task's waiting group. Replicas with volumes of their own do not fit on the same
 * nodes.
 */
function groupKey(task: Task): string {
  const hasOwnVolume = localSourcesOf(task.spec).some((source) => source.includes("{{"));
  return hasOwnVolume || hasOwnData(task) ? `${versionKey(task)}/${task.slot}` : versionKey(task);
}

function needsNode(task: Task): boolean {
  return task.nodeId === "" && isLive(task);
}

/**
 * What must change before a task may fit on its own node: the node or its tasks, the service, or
 * the free addresses.
 */
function causesOf(task: Task): readonly string[] {
  if (!isLive(task)) return [];
  const { nodeId, serviceId, status } = task;
  const lacksAddress = taskReasonOf(status) === "no-free-address";
  return lacksAddress ? [nodeId, serviceId, FREE_ADDRESSES] : [nodeId, serviceId];
}
