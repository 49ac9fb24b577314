import type { NodeUsage, UsedNode } from "../node-usage.ts";

/** A node with the values by which it was sorted. */
interface Entry {
  readonly liveTasks: number;
  readonly id: string;
  readonly usage: UsedNode;
}

/** The existing nodes, sorted by their number of live tasks, then by id. Only changed nodes are sorted again. */
export class LoadOrder {
  readonly #sorted: Entry[] = [];
  readonly #entries = new Map<NodeUsage, Entry>();
  readonly #changed = new Set<NodeUsage>();

  /** Call it when the tasks of a node change, and when it is added or removed. */
  changed(usage: NodeUsage): void {
    if (usage.node !== undefined) this.#changed.add(usage);
    else {
      this.#changed.delete(usage);
      this.#remove(usage);
    }
  }

  /** The first nodes that match, at most `count`. */
  first(count: number, matches: (usage: UsedNode) => boolean): UsedNode[] {
    for (const usage of this.#changed) this.#move(usage as UsedNode);
    this.#changed.clear();
    const found: UsedNode[] = [];
    for (const { usage } of this.#sorted) {
      if (found.length === count) break;
      if (matches(usage)) found.push(usage);
    }
    return found;
  }

  #move(usage: UsedNode): void {
    if (this.#entries.get(usage)?.liveTasks === usage.liveTasks) return;
    this.#remove(usage);
    const entry = { liveTasks: usage.liveTasks, id: usage.node.id, usage };
    this.#entries.set(usage, entry);
    this.#sorted.splice(this.#positionOf(entry), 0, entry);
  }

  #remove(usage: NodeUsage): void {
    const entry = this.#entries.get(usage);
    if (entry === undefined) return;
    this.#entries.delete(usage);
    this.#sorted.splice(this.#positionOf(entry), 1);
  }

  #positionOf(entry: Entry): number {
    let low = 0;
    let high = this.#sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { liveTasks, id } = this.#sorted[middle] ?? entry;
      if (liveTasks === entry.liveTasks ? id < entry.id : liveTasks < entry.liveTasks)
        low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
