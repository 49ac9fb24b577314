import type { Node, Service } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { addCount } from "../internal/maps.ts";
import { attributeOf } from "./constraints.ts";
import type { UsedNode } from "./node-usage.ts";

/** A move that makes the spread more even. */
export interface SpreadGain {
  readonly from: UsedNode;
  /** Index of the criterion; a lower one is more important. */
  readonly level: number;
  readonly difference: number;
  readonly reason: string;
}

/** One criterion of the spread: what it counts, and the group of nodes that shares the count. */
interface Criterion {
  readonly countOf: (usage: UsedNode) => number;
  readonly groupOf: (node: Node) => string;
  readonly describe: (usage: UsedNode) => string;
  readonly counted: string;
}

/**
 * How evenly the tasks of one service are spread: over the labels of its placement preferences,
 * then over the nodes, then by the number of all tasks. The scheduler uses the same order.
 */
export class ServiceSpread {
  readonly #criteria: readonly Criterion[];
  /** Live tasks of the service by label values, for each placement preference. */
  readonly #byLabels: readonly LabelCounts[];

  constructor(service: Service, nodes: readonly UsedNode[]) {
    const { spread } = service.spec.task.placement;
    const labels = spread.filter((label) => /^(node|engine)\.labels\./i.test(label));
    this.#byLabels = labels.map((_, at) => new LabelCounts(labels.slice(0, at + 1)));
    for (const usage of nodes) {
      for (const counts of this.#byLabels) {
        counts.add(usage.node, usage.liveByService.get(service.id) ?? 0);
      }
    }
    const ofNode = { groupOf: ({ id }: Node) => id, describe: nameOf };
    this.#criteria = [
      ...this.#byLabels,
      {
        ...ofNode,
        countOf: ({ liveByService }) => liveByService.get(service.id) ?? 0,
        counted: "tasks of the service",
      },
      { ...ofNode, countOf: ({ liveTasks }) => liveTasks, counted: "tasks" },
    ];
  }

  /** Whether the scheduler would prefer the node to the other one for the next task. */
  isLessLoaded(usage: UsedNode, other: UsedNode): boolean {
    const order = this.#compare(usage, other, 0)?.difference ?? 0;
    return order < 0 || (order === 0 && usage.node.id < other.node.id);
  }

  /** The node from which a move to `to` evens out the spread most. `undefined` if no move does. */
  bestGain(
    nodes: readonly UsedNode[],
    to: UsedNode,
    isDonor: (usage: UsedNode) => boolean,
  ): SpreadGain | undefined {
    let best: SpreadGain | undefined;
    for (const from of nodes) {
      if (!isDonor(from)) continue;
      // Compare the state without the task, so that a move is never undone by the next one.
      const found = this.#compare(from, to, -1);
      if (found === undefined || found.difference <= 0) continue;
      const { level, difference, criterion } = found;
      const isBetter =
        best === undefined ||
        level < best.level ||
        (level === best.level && this.#isBetterDonor(from, difference, best));
      if (!isBetter) continue;
      const [many, few] = [criterion.countOf(from), criterion.countOf(to)];
      const reason = `${criterion.describe(from)} has ${many} ${criterion.counted}, ${criterion.describe(to)} has ${few}`;
      best = { from, level, difference, reason };
    }
    return best;
  }

  /** Breaks a tie in gain, in favour of the node with more tasks by the remaining criteria. */
  #isBetterDonor(from: UsedNode, difference: number, best: SpreadGain): boolean {
    if (difference !== best.difference) return difference > best.difference;
    return (this.#compare(from, best.from, 0)?.difference ?? 0) > 0;
  }

  /** Updates the counts by label. Those of the nodes are in their usage. */
  move({ node: from }: UsedNode, { node: to }: UsedNode): void {
    for (const counts of this.#byLabels) {
      counts.add(from, -1);
      counts.add(to, 1);
    }
  }

  /** Compares by the first criterion that differs. `change` is added to the counts of `a`. */
  #compare(
    a: UsedNode,
    b: UsedNode,
    change: number,
  ):
    | { readonly level: number; readonly difference: number; readonly criterion: Criterion }
    | undefined {
    let isSameBranch = true;
    for (const [level, criterion] of this.#criteria.entries()) {
      const isLabel = level < this.#byLabels.length;
      // Like the scheduler: within equally loaded values of a label, the labels below do not count.
      if (isLabel && !isSameBranch) continue;
      if (criterion.groupOf(a.node) === criterion.groupOf(b.node)) continue;
      isSameBranch = false;
      const difference = criterion.countOf(a) + change - criterion.countOf(b);
      if (difference !== 0) return { level, difference, criterion };
    }
    return undefined;
  }
}

/** Counts live tasks by the values of some labels. */
class LabelCounts implements Criterion {
  readonly counted = "tasks of the service";
  readonly #labels: readonly string[];
  readonly #readers: readonly ((node: Node) => string)[];
  readonly #counts = new Map<string, number>();
  /** The label values of each node, as one text. */
  readonly #groups = new Map<Node, string>();

  constructor(labels: readonly string[]) {
    this.#labels = labels;
    this.#readers = labels.map((label) => attributeOf(label) ?? (() => ""));
  }

  readonly groupOf = (node: Node): string =>
    this.#groups.getOrInsertComputed(node, () =>
      JSON.stringify(this.#readers.map((read) => read(node))),
    );

  readonly countOf = ({ node }: UsedNode): number => this.#counts.get(this.groupOf(node)) ?? 0;

  readonly describe = ({ node }: UsedNode): string =>
    this.#labels.map((label, at) => `${label}=${this.#readers[at]?.(node) ?? ""}`).join(", ");

  add(node: Node, change: number): void {
    addCount(this.#counts, this.groupOf(node), change);
  }
}

function nameOf({ node }: UsedNode): string {
  return hostnameOf(node) || node.id;
}
