import type { Task } from "@waggle/swarm-state";
import { addCount } from "../../internal/maps.ts";
import { isLive } from "../task-predicates.ts";
import { hasOwnData } from "../volumes/own-data.ts";

/** A rank is the slot, plus this number if the task does not run. */
const NOT_RUNNING = 2 ** 32;

interface NodeTasks {
  /** The rank of each task, by id. */
  readonly ranks: Map<string, number>;
  /** The sorted ranks. Cleared on each change. */
  sorted?: Float64Array | undefined;
}

/**
 * The live tasks of one replicated service. Chooses the slots to add and to remove without reading
 * the tasks.
 */
export class LiveReplicas {
  readonly #tasks = new Map<string, Task>();
  readonly #tasksPerSlot = new Map<number, number>();
  /** The tasks by node id. Tasks without a node have the empty id. */
  readonly #byNode = new Map<string, NodeTasks>();
  readonly #waiting = new Set<Task>();
  #withOwnData = 0;
  /** All lower slots are in use. */
  #firstFree = 1;

  constructor(tasks: Iterable<Task>) {
    for (const task of tasks) this.set(task.id, task);
  }

  /** Number of slots with a live task. */
  get slots(): number {
    return this.#tasksPerSlot.size;
  }

  has(slot: number): boolean {
    return this.#tasksPerSlot.has(slot);
  }

  /** The slots whose task has the desired state `ready`. */
  waitingSlots(): number[] {
    return Array.from(this.#waiting, ({ slot }) => slot);
  }

  /**
   * Whether there are this many replicas with one live task each. Only then the chosen slots are
   * right.
   */
  isExactly(replicas: number): boolean {
    return this.#tasks.size === replicas && this.#tasksPerSlot.size === replicas;
  }

  /** Call it for each changed task; with `undefined` for a deleted one. */
  set(id: string, task: Task | undefined): void {
    const before = this.#tasks.get(id);
    const isWanted = task !== undefined && isLive(task);
    if (isWanted) {
      this.#tasks.set(id, task);
      this.#count(task, 1);
    } else this.#tasks.delete(id);
    if (before !== undefined) {
      this.#count(before, -1);
      this.#unrank(before);
      this.#waiting.delete(before);
    }
    if (isWanted) this.#rank(task);
    if (task?.desiredState === "ready") this.#waiting.add(task);
  }

  /** The lowest slots without a live task. */
  freeSlots(count: number): number[] {
    while (this.#tasksPerSlot.has(this.#firstFree)) this.#firstFree += 1;
    const slots: number[] = [];
    for (let slot = this.#firstFree; slots.length < count; slot++) {
      if (!this.#tasksPerSlot.has(slot)) slots.push(slot);
    }
    return slots;
  }

  /** The slots that come last in the order of `orderForScaleDown`. */
  surplusSlots(count: number): number[] {
    if (this.#withOwnData > 0) {
      return [...this.#tasksPerSlot.keys()].sort((a, b) => b - a).slice(0, count);
    }
    const unplaced = this.#byNode.get("");
    const ranks = unplaced === undefined ? [] : [...sortedRanks(unplaced).slice(-count)];
    const nodes = [...this.#byNode.values()].filter((node) => node !== unplaced);
    let most = nodes.reduce((max, node) => Math.max(max, node.ranks.size), 0);
    for (; most > 0 && ranks.length < count; most--) {
      const last: number[] = [];
      for (const node of nodes) {
        if (node.ranks.size >= most) last.push(sortedRanks(node)[most - 1] ?? 0);
      }
      ranks.push(
        ...Float64Array.from(last)
          .sort()
          .slice(ranks.length - count),
      );
    }
    return ranks.map((rank) => rank % NOT_RUNNING);
  }

  #count(task: Task, change: 1 | -1): void {
    const { slot } = task;
    if (hasOwnData(task)) this.#withOwnData += change;
    addCount(this.#tasksPerSlot, slot, change);
    if (!this.#tasksPerSlot.has(slot)) this.#firstFree = Math.min(this.#firstFree, slot);
  }

  #rank({ id, nodeId, slot, status }: Task): void {
    const node = this.#byNode.getOrInsertComputed(nodeId, () => ({ ranks: new Map() }));
    node.ranks.set(id, status.state === "running" ? slot : slot + NOT_RUNNING);
    node.sorted = undefined;
  }

  #unrank({ id, nodeId }: Task): void {
    const node = this.#byNode.get(nodeId);
    if (node === undefined) return;
    node.ranks.delete(id);
    node.sorted = undefined;
    if (node.ranks.size === 0) this.#byNode.delete(nodeId);
  }
}

function sortedRanks(node: NodeTasks): Float64Array {
  return (node.sorted ??= new Float64Array([...node.ranks.values()]).sort());
}
