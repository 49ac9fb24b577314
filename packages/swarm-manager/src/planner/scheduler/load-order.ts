import type { NodeUsage, UsedNode } from "../node-usage.ts";

/** A node with the values by which it was sorted. */
interface Entry {
  readonly liveTasks: number;
  readonly id: string;
  readonly usage: UsedNode;
}

/**
 * The most entries that are moved individually, since each move shifts the whole list. With more,
 * the list is rebuilt.
 */
const SINGLE_MOVES_MAX = 50;

/**
 * The existing nodes, sorted by their number of live tasks, then by id. Only changed nodes are
 * sorted again.
 */
export class LoadOrder {
  #sorted: Entry[] = [];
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
    this.#sort();
    const found: UsedNode[] = [];
    for (const { usage } of this.#sorted) {
      if (found.length === count) break;
      if (matches(usage)) found.push(usage);
    }
    return found;
  }

  #sort(): void {
    const moved = ([...this.#changed] as UsedNode[]).filter(
      (usage) => this.#entries.get(usage)?.liveTasks !== usage.liveTasks,
    );
    this.#changed.clear();
    const entries = moved.map((usage) => ({
      liveTasks: usage.liveTasks,
      id: usage.node.id,
      usage,
    }));
    if (entries.length <= SINGLE_MOVES_MAX) {
      for (const entry of entries) {
        this.#remove(entry.usage);
        this.#sorted.splice(this.#positionOf(entry), 0, entry);
      }
    } else {
      const kept = this.#sorted.filter(({ liveTasks, usage }) => liveTasks === usage.liveTasks);
      // Sorting is fast, because most of the list is in order.
      this.#sorted = kept.concat(entries).sort(compare);
    }
    for (const entry of entries) this.#entries.set(entry.usage, entry);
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
      if (compare(this.#sorted[middle] ?? entry, entry) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function compare(a: Entry, b: Entry): number {
  return a.liveTasks - b.liveTasks || (a.id < b.id ? -1 : Number(a.id > b.id));
}
