import type { Node, Service, Task, View } from "@waggle/swarm-state";
import { AddressAllocator } from "./address-allocator.ts";
import { claimUnits } from "./generic-resources.ts";
import { FAULTY_NODE_FAILURES_MIN } from "./limits.ts";
import { createNodeFilters } from "./node-filters.ts";
import { bestNode, countRecent, countTask, type UsedNode, versionKey } from "./node-usage.ts";
import { byAge } from "./replicas.ts";
import { ServiceSpread } from "./service-spread.ts";
import { hostPortsOf, isActive, isAvailable } from "./task-predicates.ts";

/** A task that should move to another node. */
export interface TaskMove {
  readonly task: Task;
  readonly from: Node;
  /** Where the scheduler would place its replacement now. */
  readonly to: Node;
  /** e.g. `a has 5 tasks of the service, b has 2`. */
  readonly reason: string;
}

/** Options of {@link planMoves}. */
export interface RebalanceOptions {
  readonly view: View;
  /** All nodes. Their usage is updated with each move. */
  readonly nodes: readonly UsedNode[];
  readonly nowMs: number;
}

/**
 * Finds the fewest moves after which the tasks of a service are spread as the scheduler would
 * spread them now: first over the labels of its placement preferences, then over the nodes, then by
 * the number of all tasks. A task moves only if that makes the spread more even. Of a node's tasks,
 * the newest move first.
 */
export function* planMoves(options: RebalanceOptions, service: Service): Generator<TaskMove> {
  const { view, nodes, nowMs } = options;
  const [sample] = view.tasksOfService(service.id);
  if (sample === undefined) return;
  const next = { ...sample, spec: service.spec.task, hostPorts: hostPortsOf(service.spec) };
  const filters = createNodeFilters(next, service, new AddressAllocator(view, nowMs));
  const version = versionKey({ ...sample, specVersion: service.specVersion });
  const isTarget = (usage: UsedNode): boolean =>
    countRecent(usage.failuresAtMs.get(version), nowMs) < FAULTY_NODE_FAILURES_MIN &&
    filters.passes(usage);
  const spread = new ServiceSpread(service, nodes);
  /**
   * The tasks that may move, by node, oldest first. Only those of nodes that give some away are
   * read.
   */
  const movable = new Map<string, Task[]>();
  const readMovable = (nodeId: string): Task[] =>
    [...view.tasksOfNode(nodeId)]
      .filter((task) => task.serviceId === service.id && isActive(task))
      .sort(byAge);
  // Nodes that are paused, drained or not ready keep their tasks.
  const isDonor = ({ node, liveByService }: UsedNode): boolean =>
    liveByService.has(service.id) && movable.get(node.id)?.length !== 0 && isAvailable(node);
  for (;;) {
    const to = bestNode(nodes, isTarget, (a, b) => spread.isLessLoaded(a, b));
    const gain = to && spread.bestGain(nodes, to, isDonor);
    if (to === undefined || gain === undefined) return;
    const { from, reason } = gain;
    const task = movable.getOrInsertComputed(from.node.id, readMovable).pop();
    if (task === undefined) continue;
    spread.move(from, to);
    countTask(from, task, -1);
    const genericResources = claimUnits(to.node, to.generic, next.spec);
    countTask(to, { ...next, nodeId: to.node.id, genericResources }, 1);
    yield { task, from: from.node, to: to.node, reason };
  }
}
