// Whether the other nodes have room for what a failover would bring them.
import { STACK_LABEL, type VolumeUser } from "@waggle/swarm-state/internal";
import type { Node, Task, View, Volume } from "@waggle/swarm-state";
import { hasFence } from "../../rules/failover.ts";
import { namedNode } from "../../rules/format.ts";
import { dependsOnLoad } from "../node-filters.ts";
import type { NodeFilter } from "../node-usage.ts";
import { hasPlatform, meetsConstraints } from "../placement.ts";
import { isActive } from "../task-predicates.ts";
import { pinnedVolumesOf } from "../volumes/pins.ts";
import { type Displaced, type Misfit, Rehearsal, runSteps } from "./rehearsal.ts";
import { serversAmong, serversOf, standInFor } from "./stand-ins.ts";

/** Volumes that fail over together, and all tasks that may mount them. */
export interface UsedVolumes {
  readonly volumes: readonly Volume[];
  readonly users: readonly VolumeUser[];
}

/** A task without volumes on a node that may be lost. */
interface Bystander {
  readonly displaced: Displaced;
  readonly stack: string;
  /** Whether its service runs on no other node. */
  readonly isConfined: boolean;
}

/** Answers for the volumes of one state. The volumes of a node share the work. */
export class FailoverRoom {
  readonly #view: View;
  readonly #idle: Rehearsal;
  /** By node: the load after all its armed volumes have failed over. */
  readonly #afterFailovers = new Map<string, Rehearsal>();
  readonly #bystanders = new Map<string, Bystander[]>();
  readonly #stranded = new Map<string, string | undefined>();

  constructor(view: View) {
    this.#view = view;
    this.#idle = new Rehearsal(view);
  }

  /**
   * Why the services of a group of volumes could not start on the node after a failover, with
   * advice. The other armed volumes of their node come first, because they would fail over at the
   * same time.
   */
  whyNoStart({ volumes, users }: UsedVolumes, node: Node): string | undefined {
    const view = this.#view;
    const tasks = serversOf(view, volumes);
    const competes = tasks.some((task) => dependsOnLoad(standInFor(view, task, node)));
    const rehearsal = competes ? this.#afterFailoversOf(volumes) : this.#idle;
    using _trial = rehearsal.trial();
    if (competes) rehearsal.removeFailovers(this.#armedAmong(volumes));
    const misfit = rehearsal.addAll(tasks, node, () => true);
    if (misfit !== undefined) return unmetText(view, misfit, node);
    // Jobs need no room now, but must be able to run later.
    const bound = users.find(
      ({ spec }) => !meetsConstraints(node, spec) || !hasPlatform(node, spec),
    );
    return (
      bound && misfitText(view, bound, node, "its constraints or its platform exclude that node")
    );
  }

  /**
   * A service of the volumes' stacks that runs only on their node, and would fit nowhere else.
   * Services with volumes are left out, because each volume has its own status.
   */
  strandedServiceOf(group: readonly Volume[]): string | undefined {
    const [{ nodeId }] = group as [Volume];
    const stacks = new Set(serversOf(this.#view, group).flatMap((task) => stackOf(task) ?? []));
    const armed = this.#armedAmong(group);
    const unarmed = group.filter((volume) => !armed.some(({ id }) => id === volume.id));
    const key = JSON.stringify([nodeId, [...stacks], unarmed.map(({ id }) => id)]);
    return this.#stranded.getOrInsertComputed(key, () => {
      const bystanders = this.#bystandersOn(nodeId);
      const isAtRisk = ({ stack, isConfined }: Bystander): boolean =>
        isConfined && stacks.has(stack);
      const atRisk = bystanders.filter(isAtRisk).map(({ displaced }) => displaced);
      const competes = atRisk.some(({ task }) => dependsOnLoad(task));
      const rehearsal = competes ? this.#afterFailoversOf(group) : this.#idle;
      using _trial = rehearsal.trial();
      if (competes) {
        rehearsal.addFailovers(unarmed);
        // The scheduler may place the other tasks first.
        for (const each of bystanders) {
          if (isAtRisk(each) || !dependsOnLoad(each.displaced.task)) continue;
          runSteps(rehearsal.place(each.displaced));
        }
      }
      const placed = atRisk.filter((each) => runSteps(rehearsal.place(each)));
      const serviceIds = new Set(placed.map(({ task }) => task.serviceId));
      return atRisk.find(({ task }) => !serviceIds.has(task.serviceId))?.task.service.name;
    });
  }

  #afterFailoversOf(group: readonly Volume[]): Rehearsal {
    const [{ nodeId }] = group as [Volume];
    return this.#afterFailovers.getOrInsertComputed(nodeId, () => {
      const rehearsal = new Rehearsal(this.#view);
      rehearsal.addFailovers([...this.#view.listBy("volume", "node", nodeId)].filter(hasFence));
      return rehearsal;
    });
  }

  /** Those of the group's volumes that `#afterFailoversOf` has added. */
  #armedAmong(group: readonly Volume[]): Volume[] {
    const [{ nodeId }] = group as [Volume];
    return group
      .flatMap(({ id }) => this.#view.get("volume", id) ?? [])
      .filter((volume) => volume.nodeId === nodeId && hasFence(volume));
  }

  #bystandersOn(nodeId: string): Bystander[] {
    const view = this.#view;
    const runsElsewhere = ({ serviceId }: Task): boolean =>
      Iterator.from(view.tasksOfService(serviceId)).some(
        (task) => task.nodeId !== nodeId && isActive(task),
      );
    return this.#bystanders.getOrInsertComputed(nodeId, () => {
      const isConfined = new Map<string, boolean>();
      return serversAmong(view, [...view.tasksOfNode(nodeId)].filter(isActive))
        .filter((task) => pinnedVolumesOf(view, task).length === 0)
        .map((task) => ({
          displaced: this.#idle.displace(task),
          stack: stackOf(task) ?? "",
          isConfined: isConfined.getOrInsertComputed(task.serviceId, () => !runsElsewhere(task)),
        }));
    });
  }
}

/** Why the node lacks resources or host ports for the services of these volumes, with advice. */
export function whyNoRoom(view: View, volumes: readonly Volume[], node: Node): string | undefined {
  const isShortage = ({ reason }: NodeFilter): boolean =>
    reason === "insufficient-resources" || reason === "crowded-out";
  const coming = serversOf(view, volumes).filter(
    (task) => task.nodeId !== node.id || !isActive(task),
  );
  const misfit = new Rehearsal(view).addAll(coming, node, isShortage);
  return misfit && unmetText(view, misfit, node);
}

function unmetText(view: View, { task, unmet }: Misfit, node: Node): string {
  return misfitText(view, task, node, unmet.details ?? unmet.explain("that node"));
}

function misfitText(view: View, { service }: VolumeUser, node: Node, cause: string): string {
  return `${service.name} could not start on node ${namedNode(view, node.id).name}: ${cause}. Change that service, or make room there.`;
}

function stackOf({ service }: Task): string | undefined {
  return service.labels[STACK_LABEL];
}
