import { groupBy } from "@waggle/swarm-state/internal";
import { attributeOf } from "../constraints.ts";
import { Heap } from "./heap.ts";
import type { UsedNode } from "../node-usage.ts";

/** Options of {@link createPlacementTree}, for one group of tasks. */
export interface PlacementOptions {
  /** The nodes that pass the filters. */
  readonly nodes: readonly UsedNode[];
  /**
   * Labels to spread over, most important first: `node.labels.X` or `engine.labels.X`. Others are
   * ignored.
   */
  readonly spread: readonly string[];
  /** Returns the number of live tasks of the service on the node. */
  readonly tasksOn: (usage: UsedNode) => number;
  /** A strict total order. */
  readonly isBetter: (a: UsedNode, b: UsedNode) => boolean;
  /** Whether the node can run one more task. */
  readonly fits: (usage: UsedNode) => boolean;
}

/** Returns nodes for tasks, best first. */
export interface NodeChooser {
  /** The node for the next task, or `undefined` if no node can run it. */
  next(): UsedNode | undefined;
  /** Call it when the node of `next` got the task and its usage was updated. */
  placed(): void;
}

interface Branch {
  /** Live tasks of the service in this branch. */
  tasks: number;
  readonly children: Branch[];
  readonly heap: Heap<UsedNode> | undefined;
}

/**
 * Chooses nodes one by one. For each spread label it takes the value with the fewest tasks of the
 * service, and among these nodes the best one. Nodes without the label count as one value.
 */
export function createPlacementTree(options: PlacementOptions): NodeChooser {
  const { isBetter, fits } = options;
  const root = grow(options, options.nodes, 0);
  let chosen: readonly Branch[] = [];
  return {
    next() {
      for (;;) {
        chosen = bestPath(root, isBetter) ?? [];
        const heap = chosen.at(-1)?.heap;
        const usage = heap?.peek();
        if (usage === undefined || fits(usage)) return usage;
        heap?.pop();
      }
    },
    placed() {
      for (const branch of chosen) branch.tasks++;
      chosen.at(-1)?.heap?.sink();
    },
  };
}

function grow(options: PlacementOptions, nodes: readonly UsedNode[], level: number): Branch {
  const tasks = nodes.reduce((sum, usage) => sum + options.tasksOn(usage), 0);
  const label = options.spread[level];
  if (label === undefined) {
    return { tasks, children: [], heap: new Heap([...nodes], options.isBetter) };
  }
  const read = /^(node|engine)\.labels\./i.test(label) ? attributeOf(label) : undefined;
  if (read === undefined) return grow(options, nodes, level + 1);
  const byValue = groupBy(nodes, ({ node }) => read(node));
  const children = [...byValue.values()].map((part) => grow(options, part, level + 1));
  return { tasks, children, heap: undefined };
}

/**
 * The path from `branch` to the leaf with the best node. `undefined` if the branch has no nodes
 * left.
 */
function bestPath(
  branch: Branch,
  isBetter: (a: UsedNode, b: UsedNode) => boolean,
): Branch[] | undefined {
  if (branch.heap !== undefined) return branch.heap.peek() === undefined ? undefined : [branch];
  let best: Branch[] | undefined;
  let fewest = Infinity;
  for (const child of branch.children) {
    if (best !== undefined && child.tasks > fewest) continue;
    const path = bestPath(child, isBetter);
    const node = path?.at(-1)?.heap?.peek();
    if (path === undefined || node === undefined) continue;
    const rival = best?.at(-1)?.heap?.peek();
    if (rival !== undefined && child.tasks === fewest && !isBetter(node, rival)) continue;
    best = path;
    fewest = child.tasks;
  }
  return best === undefined ? undefined : [branch, ...best];
}
