import { hasEnded, type Node, type Service, type Task, type View } from "@waggle/swarm-state";
import { AddressBook } from "./address-book.ts";
import { claimUnits } from "./generic-resources.ts";
import { FAULTY_NODE_FAILURES_MIN } from "./limits.ts";
import { createNodeFilters } from "./node-filters.ts";
import { countTask, recentFailures, type UsedNode, versionKey } from "./node-usage.ts";
import { byAge } from "./replicas.ts";
import { ServiceSpread } from "./service-spread.ts";
import { hostPortsOf, isLive, wasAssigned } from "./task-facts.ts";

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
 * Finds the fewest moves after which the tasks of a service are spread as the scheduler would spread them now: first over
 * the labels of its placement preferences, then over the nodes, then by the number of all tasks. A task moves only if
 * that makes the spread more even. Of a node's tasks, the newest move first.
 */
export function* planMoves(options: RebalanceOptions, service: Service): Generator<TaskMove> {
  const { view, nodes, nowMs } = options;
  const [sample] = view.tasksOfService(service.id);
  if (sample === undefined) return;
  const next = { ...sample, spec: service.spec.task, hostPorts: hostPortsOf(service.spec) };
  const filters = createNodeFilters(next, service, new AddressBook(view, nowMs));
  const version = versionKey({ ...sample, specVersion: service.specVersion });
  const isTarget = (usage: UsedNode): boolean =>
    recentFailures(usage, version, nowMs) < FAULTY_NODE_FAILURES_MIN && filters.passes(usage);
  const spread = new ServiceSpread(service, nodes);
  const movable = new MovableTasks(view, service.id);
  for (;;) {
    const to = spread.leastLoaded(nodes, isTarget);
    const gain = to && spread.bestGain(nodes, to, (usage) => movable.mayHave(usage));
    if (to === undefined || gain === undefined) return;
    const { from, reason } = gain;
    const task = movable.takeNewest(from.node);
    if (task === undefined) continue;
    spread.move(from, to);
    countTask(from, task, -1);
    const genericResources = claimUnits(to.node, to.generic, next.spec);
    countTask(to, { ...next, nodeId: to.node.id, genericResources }, 1);
    yield { task, from: from.node, to: to.node, reason };
  }
}

/** The tasks of a service that may move. Reads only those of nodes that give some away. */
class MovableTasks {
  readonly #view: View;
  readonly #serviceId: string;
  /** Oldest first. */
  readonly #byNode = new Map<string, Task[]>();

  constructor(view: View, serviceId: string) {
    this.#view = view;
    this.#serviceId = serviceId;
  }

  /** Nodes that are paused, drained or not ready keep their tasks. */
  mayHave({ node, liveByService }: UsedNode): boolean {
    return (
      liveByService.has(this.#serviceId) &&
      this.#byNode.get(node.id)?.length !== 0 &&
      node.status.state === "ready" &&
      node.spec.availability === "active"
    );
  }

  takeNewest({ id }: Node): Task | undefined {
    let tasks = this.#byNode.get(id);
    if (tasks === undefined) {
      tasks = [...this.#view.tasksOfNode(id)].filter((task) => this.#isMovable(task)).sort(byAge);
      this.#byNode.set(id, tasks);
    }
    return tasks.pop();
  }

  #isMovable(task: Task): boolean {
    return (
      task.serviceId === this.#serviceId && isLive(task) && wasAssigned(task) && !hasEnded(task)
    );
  }
}
