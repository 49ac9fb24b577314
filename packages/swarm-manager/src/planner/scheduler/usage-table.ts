import { hasEnded, type Node, type Task, type View } from "@waggle/swarm-state";
import { LoadOrder } from "./load-order.ts";
import { countTask, emptyUsage, type NodeUsage, type UsedNode } from "../node-usage.ts";
import type { ChangedIds } from "../planner.ts";

/**
 * The resources that tasks use on each node. Computed from the state and updated with each change,
 * so that placing a task does not require reading all others.
 */
export class UsageTable {
  readonly #byNode = new Map<string, NodeUsage>();
  /** The counted version of each task. */
  readonly #counted = new Map<string, Task>();
  /** Tasks that the current plan assigns, counted in advance. */
  readonly #planned: Task[] = [];
  /** Stand-ins for which the current plan keeps room. */
  readonly #reserved: Task[] = [];
  #byLoad = new LoadOrder();
  #isComplete = false;
  readonly #onEnd: (task: Task) => void;
  readonly #onDeleted: (task: Task) => void;

  /**
   * `onEnd` is called with the last counted version of each task that has ended or was deleted
   * since, and `onDeleted` with that of each deleted task.
   */
  constructor(
    onEnd: (task: Task) => void = () => undefined,
    onDeleted: (task: Task) => void = () => undefined,
  ) {
    this.#onEnd = onEnd;
    this.#onDeleted = onDeleted;
  }

  /** Updates the table for the changed objects; without `changed` for the whole state. */
  update(view: View, changed: ChangedIds | undefined): void {
    if (changed === undefined || (changed.portion === undefined && !this.#isComplete)) {
      this.#clear();
      for (const node of view.list("node")) this.#setNode(node.id, node);
      for (const task of view.list("task")) this.#count(task.id, task);
      this.#isComplete = true;
      return;
    }
    if (changed.portion?.isFirst === true) this.#clear();
    for (const id of changed.nodes) this.#setNode(id, view.get("node", id));
    for (const id of changed.tasks) this.#count(id, view.get("task", id));
    if (changed.portion?.isLast === true) this.#isComplete = true;
  }

  /** Whether all tasks are counted. False only while a large state is read in batches. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** All nodes that exist, unsorted. */
  nodes(): UsedNode[] {
    return [...this.#byNode.values()].filter((usage) => usage.node !== undefined) as UsedNode[];
  }

  /** At most `count` matching nodes: those with the fewest live tasks, then with the lowest id. */
  leastLoaded(count: number, matches: (usage: UsedNode) => boolean): UsedNode[] {
    return this.#byLoad.first(count, matches);
  }

  /** The nodes to check after a change: all, if the whole state was read. */
  changedNodes(changed: ChangedIds | undefined): UsedNode[] {
    if (changed === undefined || changed.portion?.isLast === true) return this.nodes();
    return Array.from(changed.nodes, (nodeId) => this.nodeOf({ nodeId })).filter(
      (usage) => usage !== undefined,
    );
  }

  nodeOf(task: Pick<Task, "nodeId">): UsedNode | undefined {
    const usage = this.#byNode.get(task.nodeId);
    return usage?.node === undefined ? undefined : (usage as UsedNode);
  }

  /**
   * Counts a task that the current plan assigns, until {@link endPlan}. The state shows later
   * whether the plan was written.
   */
  plan(task: Task): void {
    this.#add(task, 1);
    this.#planned.push(task);
  }

  /** Keeps room for a task that does not exist yet, until {@link endPlan}. */
  reserve(task: Task): void {
    this.#add(task, 1);
    this.#reserved.push(task);
  }

  /** The tasks that the current plan has assigned so far. */
  get planned(): readonly Task[] {
    return this.#planned;
  }

  endPlan(): void {
    for (const task of this.#planned.splice(0)) this.#add(task, -1);
    for (const task of this.#reserved.splice(0)) this.#add(task, -1);
  }

  #clear(): void {
    this.#byNode.clear();
    this.#byLoad = new LoadOrder();
    this.#counted.clear();
    this.#planned.length = 0;
    this.#reserved.length = 0;
    this.#isComplete = false;
  }

  #setNode(id: string, node: Node | undefined): void {
    const usage = this.#byNode.getOrInsertComputed(id, emptyUsage);
    usage.node = node;
    this.#byLoad.changed(usage);
    this.#dropUnused(id);
  }

  #count(id: string, task: Task | undefined): void {
    const before = this.#counted.get(id);
    if (before === task) return;
    if (before !== undefined) {
      if (!hasEnded(before) && (task === undefined || hasEnded(task))) this.#onEnd(before);
      if (task === undefined) this.#onDeleted(before);
      this.#add(before, -1);
      this.#counted.delete(id);
      this.#dropUnused(before.nodeId);
    }
    if (task === undefined || task.nodeId === "") return;
    this.#add(task, 1);
    this.#counted.set(id, task);
  }

  #add(task: Task, times: 1 | -1): void {
    const usage = this.#byNode.getOrInsertComputed(task.nodeId, emptyUsage);
    countTask(usage, task, times);
    this.#byLoad.changed(usage);
  }

  /** Drops the entry of a removed node when its last task is gone. */
  #dropUnused(nodeId: string): void {
    const usage = this.#byNode.get(nodeId);
    if (usage?.node === undefined && usage?.tasks === 0) this.#byNode.delete(nodeId);
  }
}
