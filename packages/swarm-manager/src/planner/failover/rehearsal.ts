// Tries the tasks of a lost node on other nodes, with the filters of the scheduler.
import type { Node, Task, View, Volume } from "@waggle/swarm-state";
import { replicaKey } from "@waggle/swarm-state/internal";
import { AddressAllocator } from "../address-allocator.ts";
import { createNodeFilters, dependsOnLoad, readsLoad } from "../node-filters.ts";
import { countTask, emptyUsage, type NodeFilter, type UsedNode } from "../node-usage.ts";
import { meetsConstraints } from "../placement.ts";
import { isActive } from "../task-predicates.ts";
import { pinnedVolumesOf } from "../volumes/pins.ts";
import { serversOf, standInFor } from "./stand-ins.ts";

/** The number of suitable nodes among which a displaced task takes the one with the least load. */
const COMPARED_NODES_MAX = 8;

/** Work that yields wherever its caller may pause. */
export type Steps<T> = Generator<undefined, T>;

/** Runs the steps without a pause. */
export function runSteps<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** A task of the lost node. It remembers what no load changes, for all rehearsals of one view. */
export interface Displaced {
  readonly task: Task;
  /** The nodes that would take it without their load, as far as `unchecked` has been read. */
  readonly candidates: Node[];
  readonly unchecked: Iterator<Node>;
  conditions?: Conditions;
}

/** The next task of a replica, and what it needs of a node. */
interface Conditions {
  readonly next: Task;
  readonly all: readonly NodeFilter[];
  readonly ofLoad: readonly NodeFilter[];
}

/** A task, and the first condition that a node does not meet. */
export interface Misfit {
  readonly task: Task;
  readonly unmet: NodeFilter;
}

/** The load of the other nodes after the loss of one, as the tasks of that node are added. */
export class Rehearsal {
  readonly #view: View;
  readonly #allocator: AddressAllocator;
  readonly #usages = new Map<string, UsedNode>();
  readonly #undo: (() => void)[] = [];

  constructor(view: View) {
    this.#view = view;
    this.#allocator = new AddressAllocator(view, 0);
  }

  /** Begins a trial. Its end undoes all changes since. */
  trial(): Disposable {
    const { length } = this.#undo;
    return {
      [Symbol.dispose]: () => {
        for (const undo of this.#undo.splice(length).reverse()) undo();
      },
    };
  }

  /** Adds the tasks to the node, until one fails a condition that `counts`. */
  addAll(
    tasks: readonly Task[],
    node: Node,
    counts: (filter: NodeFilter) => boolean,
  ): Misfit | undefined {
    for (const task of tasks) {
      const { next, all } = this.#createConditions(task, node);
      const usage = dependsOnLoad(next) ? this.#usageOf(node) : { ...emptyUsage(), node };
      const unmet = all.find((filter) => counts(filter) && !filter.passes(usage));
      if (unmet !== undefined) return { task, unmet };
      this.#count(next, node, 1);
    }
    return undefined;
  }

  /** Adds the tasks of the volumes that would fail over, each to the node of its copy. */
  addFailovers(volumes: readonly Volume[]): void {
    this.#countFailovers(volumes, 1);
  }

  /** Takes back some of the volumes that {@link addFailovers} has added. */
  removeFailovers(volumes: readonly Volume[]): void {
    this.#countFailovers(volumes, -1);
  }

  #countFailovers(volumes: readonly Volume[], times: 1 | -1): void {
    for (const task of serversOf(this.#view, volumes)) {
      const [volume] = pinnedVolumesOf(this.#view, task);
      const node = this.#view.get("node", volume?.standby?.copy?.nodeId ?? "");
      if (node !== undefined) this.#count(standInFor(this.#view, task, node), node, times);
    }
  }

  displace(task: Task): Displaced {
    return { task, candidates: [], unchecked: Iterator.from(this.#view.list("node")) };
  }

  /** Adds a task to another node, as if its volumes came along. Returns whether it fits on one. */
  *place(displaced: Displaced): Steps<boolean> {
    const { task, candidates } = displaced;
    let best: UsedNode | undefined;
    for (let at = 0, compared = 0; compared < COMPARED_NODES_MAX; at++) {
      const node = candidates[at] ?? (yield* this.#nextCandidate(displaced));
      if (node === undefined) break;
      const { ofLoad } = this.#cachedConditions(displaced, node);
      if (!ofLoad.every((each) => each.passes(this.#usageOf(node)))) {
        yield;
        continue;
      }
      if (!dependsOnLoad(task)) return true;
      compared++;
      const usage = this.#usageOf(node);
      if (best === undefined || compareLoad(usage, best, task.serviceId) < 0) best = usage;
    }
    yield;
    if (best === undefined) return false;
    this.#count(this.#cachedConditions(displaced, best.node).next, best.node, 1);
    return true;
  }

  *#nextCandidate(displaced: Displaced): Steps<Node | undefined> {
    const { task, candidates, unchecked } = displaced;
    for (let step = unchecked.next(); step.done !== true; step = unchecked.next()) {
      const node = step.value;
      const spec = this.#view.get("service", task.serviceId)?.spec.task ?? task.spec;
      // The constraints are much cheaper to check than all filters.
      if (node.id === task.nodeId || !meetsConstraints(node, spec)) continue;
      yield;
      const { all } = this.#cachedConditions(displaced, node);
      const idle = { ...emptyUsage(), node };
      if (!all.every((filter) => filter.passes(idle))) continue;
      candidates.push(node);
      return node;
    }
    return undefined;
  }

  #cachedConditions(displaced: Displaced, anyNode: Node): Conditions {
    return (displaced.conditions ??= this.#createConditions(displaced.task, anyNode));
  }

  /** The conditions are the same for all nodes, so `anyNode` only completes the task. */
  #createConditions(task: Task, anyNode: Node): Conditions {
    const view = this.#view;
    const next = standInFor(view, task, anyNode);
    const filters = createNodeFilters(next, view.get("service", task.serviceId), this.#allocator);
    const moved = pinnedVolumesOf(view, task).map(({ name }) => name);
    // Its pinned volumes would come with it.
    const isAboutMovedVolume = ({ name, externalVolume }: NodeFilter): boolean =>
      externalVolume === undefined
        ? name === "volume" || name === "shared-volume"
        : moved.includes(externalVolume);
    const all = filters.all.filter((filter) => !isAboutMovedVolume(filter));
    return { next, all, ofLoad: all.filter(readsLoad) };
  }

  #count(next: Task, node: Node, times: 1 | -1): void {
    if (!dependsOnLoad(next)) return;
    const usage = this.#usageOf(node);
    countTask(usage, next, times);
    this.#undo.push(() => countTask(usage, next, times === 1 ? -1 : 1));
  }

  /** Tasks that are stopping, and the second task of a replica in an update, are soon gone. */
  #usageOf(node: Node): UsedNode {
    return this.#usages.get(node.id) ?? this.#readUsage(node);
  }

  #readUsage(node: Node): UsedNode {
    const usage = { ...emptyUsage(), node };
    const active = [...this.#view.tasksOfNode(node.id)].filter(isActive);
    for (const task of new Map(active.map((each) => [replicaKey(each), each])).values()) {
      countTask(usage, task, 1);
    }
    this.#usages.set(node.id, usage);
    return usage;
  }
}

/** Orders nodes by the tasks of one service, and then by all tasks. */
function compareLoad(a: UsedNode, b: UsedNode, serviceId: string): number {
  const own = (a.liveByService.get(serviceId) ?? 0) - (b.liveByService.get(serviceId) ?? 0);
  return own || a.liveTasks - b.liveTasks;
}
