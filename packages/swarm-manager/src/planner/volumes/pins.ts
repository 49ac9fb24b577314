import {
  clusterOf,
  hasEnded,
  localVolumesOf,
  PIN_VOLUMES_LABEL,
  replicaKey,
  understoodVersion,
  volumeNamed,
  VOLUMES_SINCE,
} from "@waggle/swarm-state";
import type { Service, Task, View, Volume, VolumeUser } from "@waggle/swarm-state";
import { isLive, wasAssigned } from "../task-facts.ts";

type WithSpec = Pick<Service, "spec">;

/** Whether the service asks for pins, by its label or by the setting of the swarm. */
export function wantsPins(view: View, service: WithSpec | undefined): boolean {
  if (service === undefined || understoodVersion(view) < VOLUMES_SINCE) return false;
  const label = service.spec.labels[PIN_VOLUMES_LABEL];
  return label === undefined ? clusterOf(view)?.spec.pinVolumes === true : label === "true";
}

/** Whether the service obeys existing pins. It does even if another service asked for them. */
export function followsPins(service: WithSpec | undefined): boolean {
  return service?.spec.labels[PIN_VOLUMES_LABEL] !== "false";
}

/** The stored volumes that decide where and when the task runs. */
export function pinnedVolumesOf(view: View, task: VolumeUser): readonly Volume[] {
  const names = localVolumesOf(task);
  if (names.length === 0 || !followsPins(view.get("service", task.serviceId))) return [];
  return names
    .flatMap((name) => volumeNamed(view, name) ?? [])
    .filter(({ nodeId, move }) => nodeId !== "" || move !== undefined);
}

/** The tasks that obey the pin of this volume, including ended ones. */
export function usersOf(view: View, name: string): readonly Task[] {
  return [...view.listBy("task", "volume", name)].filter((task) =>
    followsPins(view.get("service", task.serviceId)),
  );
}

/** When the task's container was seen started. `undefined` if it never was. */
export function ranAtMs({ runningSinceMs, status }: Task): number | undefined {
  const hasRun = status.state === "running" || status.container !== undefined;
  return runningSinceMs ?? (hasRun ? status.appliedAtMs : undefined);
}

/** Where the data of a volume are. */
export interface Home extends Pick<Volume, "isCreated" | "move" | "partialImportId"> {
  /** One node; none for a new volume; several if it has no pin, and its replicas have data of their own. */
  readonly nodeIds: readonly string[];
  /** If not, `nodeIds` follows from the tasks. */
  readonly isPinned: boolean;
}

/** The homes of volumes in one state, with the pins of the current plan. */
export class VolumePins {
  readonly view: View;
  readonly #homes = new Map<string, Home>();

  constructor(view: View) {
    this.view = view;
  }

  homeOf(name: string): Home {
    const home = this.#homes.get(name) ?? readHome(this.view, name);
    this.#homes.set(name, home);
    return home;
  }

  /** Whether a task on this node would have the volume's data, or there are none to stay with. */
  allows(name: string, nodeId: string): boolean {
    const { nodeIds } = this.homeOf(name);
    return nodeIds.length !== 1 || nodeIds[0] === nodeId;
  }

  /** Records a pin that the current plan writes. */
  plan({ name, nodeId, isCreated }: Pick<Volume, "name" | "nodeId" | "isCreated">): void {
    this.#homes.set(name, { nodeIds: [nodeId], isCreated, isPinned: true });
  }

  /** The volumes of the task that have a pin, or get one when it is placed. */
  namesOf(task: VolumeUser, service: WithSpec | undefined): readonly string[] {
    const names = localVolumesOf(task);
    if (names.length === 0 || !followsPins(service)) return [];
    const wants = wantsPins(this.view, service);
    return names.filter((name) => {
      if (!wants && !this.#homes.has(name) && !volumeNamed(this.view, name)) return false;
      const { isPinned, move, nodeIds } = this.homeOf(name);
      return isPinned || move !== undefined || (wants && nodeIds.length <= 1);
    });
  }
}

function readHome(view: View, name: string): Home {
  const volume = volumeNamed(view, name);
  const { nodeId = "", isCreated = false, sinceMs = 0, move, partialImportId } = volume ?? {};
  if (nodeId !== "") return { nodeIds: [nodeId], isCreated, isPinned: true, move, partialImportId };
  const users = usersOf(view, name).filter(wasAssigned);
  const ran = users.filter((task) => (ranAtMs(task) ?? -1) >= sinceMs);
  // A job may have run beside an empty volume. What counts is where the lasting services wrote.
  const telling = [
    ran.filter((task) => task.jobIteration === undefined && task.desiredState !== "remove"),
    ran,
    users.filter((task) => isLive(task) && !hasEnded(task)),
  ].find((tasks) => tasks.length > 0);
  return { nodeIds: lastNodesOf(telling ?? []), isCreated: ran.length > 0, isPinned: false, move };
}

/** The node of the newest task of each replica. */
function lastNodesOf(tasks: readonly Task[]): readonly string[] {
  const oldestFirst = tasks.toSorted((a, b) => a.createdAtMs - b.createdAtMs);
  return [...new Set(new Map(oldestFirst.map((task) => [replicaKey(task), task.nodeId])).values())];
}
