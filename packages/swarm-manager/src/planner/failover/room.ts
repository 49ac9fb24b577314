// Tries the tasks of a lost node on other nodes, with the filters of the scheduler.
import { replicaKey, STACK_LABEL, type VolumeUser } from "@waggle/swarm-state/internal";
import type { Node, Task, View, Volume } from "@waggle/swarm-state";
import { hasFence } from "../../rules/failover.ts";
import { namedNode } from "../../rules/format.ts";
import { AddressAllocator } from "../address-allocator.ts";
import { createNodeFilters, dependsOnLoad } from "../node-filters.ts";
import { countTask, emptyUsage, type NodeFilter, type UsedNode } from "../node-usage.ts";
import { hasPlatform, meetsConstraints } from "../placement.ts";
import { isActive } from "../task-predicates.ts";
import { pinnedVolumesOf } from "../volumes/pins.ts";
import { serversAmong, serversOf, standInFor } from "./stand-ins.ts";

/** The number of suitable nodes among which a displaced task takes the one with the least load. */
const COMPARED_NODES_MAX = 8;

/** Volumes that fail over together, and all tasks that may mount them. */
export interface UsedVolumes {
  readonly volumes: readonly Volume[];
  readonly users: readonly VolumeUser[];
}

/** The load of the other nodes after the loss of one, as the tasks of that node are added. */
export class Rehearsal {
  readonly #view: View;
  readonly #allocator: AddressAllocator;
  readonly #usages = new Map<string, UsedNode>();

  constructor(view: View) {
    this.#view = view;
    this.#allocator = new AddressAllocator(view, 0);
  }

  /** Adds the tasks to the node, or says why one fails a condition that `counts`. */
  addAll(
    tasks: readonly Task[],
    node: Node,
    counts: (filter: NodeFilter) => boolean,
  ): string | undefined {
    for (const task of tasks) {
      const filter = this.#checkOf(task, node)(node).find(counts);
      const cause = filter?.details ?? filter?.explain("that node");
      if (cause !== undefined) return misfitText(this.#view, task, node, cause);
      this.#add(task, node);
    }
    return undefined;
  }

  /**
   * Returns a function that lists the conditions that keep the replica's next task from a node. The
   * conditions are the same for all nodes, so `anyNode` only completes the task.
   */
  #checkOf(task: Task, anyNode: Node): (node: Node) => NodeFilter[] {
    const view = this.#view;
    const next = standInFor(view, task, anyNode);
    const filters = createNodeFilters(next, view.get("service", task.serviceId), this.#allocator);
    const moved = pinnedVolumesOf(view, task).map(({ name }) => name);
    // Its pinned volumes would come with it.
    const isAboutMovedVolume = ({ name, externalVolume }: NodeFilter): boolean =>
      externalVolume === undefined
        ? name === "volume" || name === "shared-volume"
        : moved.includes(externalVolume);
    return (node) => {
      const usage = dependsOnLoad(next) ? this.#usageOf(node) : { ...emptyUsage(), node };
      return filters.unmet(usage).filter((filter) => !isAboutMovedVolume(filter));
    };
  }

  #add(task: Task, node: Node): void {
    const next = standInFor(this.#view, task, node);
    if (dependsOnLoad(next)) countTask(this.#usageOf(node), next, 1);
  }

  /** Adds the tasks of the volumes that would fail over, each to the node of its copy. */
  addFailovers(volumes: readonly Volume[]): void {
    for (const task of serversOf(this.#view, volumes)) {
      const [volume] = pinnedVolumesOf(this.#view, task);
      const node = this.#view.get("node", volume?.standby?.copy?.nodeId ?? "");
      if (node !== undefined) this.#add(task, node);
    }
  }

  /** Adds a task to another node, as if its volumes came along. Returns whether it fits on one. */
  displace(task: Task): boolean {
    const steps = this.displaceInSteps(task);
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
  }

  /** As {@link displace}, but yields before each node, so that the caller can pause. */
  *displaceInSteps(task: Task): Generator<undefined, boolean> {
    const suitable: Node[] = [];
    let unmetOn: ((node: Node) => NodeFilter[]) | undefined;
    const spec = this.#view.get("service", task.serviceId)?.spec.task ?? task.spec;
    for (const node of this.#view.list("node")) {
      // The constraints are much cheaper to check than all filters.
      if (node.id === task.nodeId || !meetsConstraints(node, spec)) continue;
      yield;
      unmetOn ??= this.#checkOf(task, node);
      if (unmetOn(node).length > 0) continue;
      if (!dependsOnLoad(task)) return true;
      if (suitable.push(node) === COMPARED_NODES_MAX) break;
    }
    const ownTasks = (node: Node): number =>
      this.#usageOf(node).liveByService.get(task.serviceId) ?? 0;
    const allTasks = (node: Node): number => this.#usageOf(node).liveTasks;
    const [best] = suitable.sort((a, b) => ownTasks(a) - ownTasks(b) || allTasks(a) - allTasks(b));
    if (best !== undefined) this.#add(task, best);
    return best !== undefined;
  }

  /** Tasks that are stopping, and the second task of a replica in an update, are soon gone. */
  #usageOf(node: Node): UsedNode {
    return this.#usages.getOrInsertComputed(node.id, () => {
      const usage = { ...emptyUsage(), node };
      const active = [...this.#view.tasksOfNode(node.id)].filter(isActive);
      for (const task of new Map(active.map((each) => [replicaKey(each), each])).values()) {
        countTask(usage, task, 1);
      }
      return usage;
    });
  }
}

/**
 * Why the services of a group of volumes could not start on the node after a failover, with advice.
 * The other armed volumes of their node come first, because they would fail over at the same time.
 */
export function whyNoStart(
  view: View,
  { volumes, users }: UsedVolumes,
  node: Node,
): string | undefined {
  const tasks = serversOf(view, volumes);
  const rehearsal = new Rehearsal(view);
  if (tasks.some((task) => dependsOnLoad(standInFor(view, task, node)))) {
    rehearsal.addFailovers(armedNeighboursOf(view, volumes));
  }
  const misfit = rehearsal.addAll(tasks, node, () => true);
  if (misfit !== undefined) return misfit;
  // Jobs need no room now, but must be able to run later.
  const bound = users.find(({ spec }) => !meetsConstraints(node, spec) || !hasPlatform(node, spec));
  return (
    bound && misfitText(view, bound, node, "its constraints or its platform exclude that node")
  );
}

/** Why the node lacks resources or host ports for the services of these volumes, with advice. */
export function whyNoRoom(view: View, volumes: readonly Volume[], node: Node): string | undefined {
  const isShortage = ({ reason }: NodeFilter): boolean =>
    reason === "insufficient-resources" || reason === "crowded-out";
  const coming = serversOf(view, volumes).filter(
    (task) => task.nodeId !== node.id || !isActive(task),
  );
  return new Rehearsal(view).addAll(coming, node, isShortage);
}

function misfitText(view: View, { service }: VolumeUser, node: Node, cause: string): string {
  return `${service.name} could not start on node ${namedNode(view, node.id).name}: ${cause}. Change that service, or make room there.`;
}

/**
 * A service of the volumes' stacks that runs only on their node, and would fit nowhere else.
 * Services with volumes are left out, because each volume has its own status.
 */
export function strandedServiceOf(view: View, group: readonly Volume[]): string | undefined {
  const [{ nodeId }] = group as [Volume];
  const stackOf = ({ service }: Task): string | undefined => service.labels[STACK_LABEL];
  const stacks = new Set(serversOf(view, group).flatMap((task) => stackOf(task) ?? []));
  const displaced = serversAmong(view, [...view.tasksOfNode(nodeId)].filter(isActive)).filter(
    (task) => pinnedVolumesOf(view, task).length === 0,
  );
  const runsElsewhere = ({ serviceId }: Task): boolean => {
    for (const task of view.tasksOfService(serviceId)) {
      if (task.nodeId !== nodeId && isActive(task)) return true;
    }
    return false;
  };
  const atRisk = displaced.filter(
    (task) => stacks.has(stackOf(task) ?? "") && !runsElsewhere(task),
  );
  const rehearsal = new Rehearsal(view);
  if (atRisk.some(dependsOnLoad)) {
    rehearsal.addFailovers([...group, ...armedNeighboursOf(view, group)]);
    // The scheduler may place the other tasks first.
    for (const task of displaced.filter((each) => dependsOnLoad(each) && !atRisk.includes(each))) {
      rehearsal.displace(task);
    }
  }
  const placed = new Set(atRisk.filter((task) => rehearsal.displace(task)).map(serviceIdOf));
  return atRisk.find((task) => !placed.has(serviceIdOf(task)))?.service.name;
}

function serviceIdOf({ serviceId }: Task): string {
  return serviceId;
}

function armedNeighboursOf(view: View, group: readonly Volume[]): Volume[] {
  const [{ nodeId }] = group as [Volume];
  return [...view.listBy("volume", "node", nodeId)].filter(
    (volume) => hasFence(volume) && !group.some(({ id }) => id === volume.id),
  );
}
