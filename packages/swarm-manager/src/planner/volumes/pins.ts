import { hasEnded, volumeNamed } from "@waggle/swarm-state";
import type { Service, Task, View, Volume } from "@waggle/swarm-state";
import {
  blockOf,
  clusterOf,
  type HostPath,
  pathOfPin,
  pathsOverlap,
  PIN_VOLUMES_LABEL,
  pinNamesOf,
  replicaKey,
  STACK_LABEL,
  STANDBY_EVERY_LABEL,
  volumeId,
  type VolumeUser,
} from "@waggle/swarm-state/internal";
import { isLive, wasAssigned } from "../task-predicates.ts";
import { copiesOf, type ReportedCopy } from "./copies.ts";
import { keepsOwnData } from "./own-data.ts";

type WithSpec = Pick<Service, "spec">;

/**
 * Whether the service asks for pins, by its label, by a standby, or by the setting of the swarm.
 */
export function wantsPins(view: View, service: WithSpec | undefined): boolean {
  if (service === undefined) return false;
  const label = service.spec.labels[PIN_VOLUMES_LABEL];
  if (label !== undefined) return label === "true";
  return clusterOf(view)?.spec.pinVolumes === true || STANDBY_EVERY_LABEL in service.spec.labels;
}

/** Whether the service obeys existing pins. It does even if another service asked for them. */
export function followsPins(service: WithSpec | undefined): boolean {
  return service?.spec.labels[PIN_VOLUMES_LABEL] !== "false";
}

/** Whether pins decide where the tasks of the service run. */
export function isPlacedByPins(spec: Service["spec"]): boolean {
  return !spec.mode.type.startsWith("global") && followsPins({ spec });
}

/** The stored volumes that decide where and when the task runs. */
export function pinnedVolumesOf(view: View, task: VolumeUser): readonly Volume[] {
  const names = pinNamesOf(task);
  if (names.length === 0 || !followsPins(view.get("service", task.serviceId))) return [];
  return names
    .flatMap((name) => volumeNamed(view, name) ?? [])
    .filter(
      (volume) => isPinBinding(view, volume) || (volume.move ?? blockOf(volume)) !== undefined,
    );
}

/** The tasks that obey the pin of this volume, including ended ones. */
export function consumersOf(view: View, name: string): readonly Task[] {
  return [...view.listBy("task", "volume", name)].filter((task) =>
    followsPins(view.get("service", task.serviceId)),
  );
}

/** Whether a task of one of these services obeys the pin of the volume. */
export function isMountedBy(view: View, name: string, services: readonly Service[]): boolean {
  return consumersOf(view, name).some((task) => services.some(({ id }) => id === task.serviceId));
}

/** When the task's container was seen started. `undefined` if it never was. */
export function ranAtMs({ runningSinceMs, status }: Task): number | undefined {
  const hasRun = status.state === "running" || status.container !== undefined;
  return runningSinceMs ?? (hasRun ? status.appliedAtMs : undefined);
}

/** The object of a volume that has none in the state. */
export function unpinnedVolume(name: string): Volume {
  const meta = { kind: "volume", version: 0, createdAtMs: 0, updatedAtMs: 0 } as const;
  return { ...meta, id: volumeId(name), name, nodeId: "", sinceMs: 0, isCreated: false };
}

/** Whether a move keeps the volume's tasks from starting. */
export function isBlockedByMove({ move }: Pick<Volume, "move">): boolean {
  return move !== undefined && move.isEarly !== true;
}

/** Where the data of a volume or path are. */
export interface VolumeLocation extends Pick<Volume, "isCreated" | "move"> {
  /** Whether the volume has a block, so that no task may start with its data. */
  readonly isBlocked?: boolean;
  /**
   * One node; none for a new volume; several if it has no pin, and its replicas have data of their
   * own.
   */
  readonly nodeIds: readonly string[];
  /**
   * Whether a pin is stored. If not, `nodeIds` follows from the tasks, or from the reports of the
   * nodes.
   */
  readonly isPinned: boolean;
  /**
   * The conflicting copies, if several nodes report the volume, and nothing shows which copy
   * counts. `nodeIds` is empty then.
   */
  readonly copies?: readonly ReportedCopy[] | undefined;
}

/** A pin that a plan writes. */
export type Pin = Pick<Volume, "name" | "nodeId" | "isCreated" | "owner" | "replica">;

/** Looks up which nodes store each volume in one state, including the pins of the current plan. */
export class VolumePins {
  readonly view: View;
  readonly #homes = new Map<string, VolumeLocation>();
  readonly #planned = new Map<string, Pin>();

  constructor(view: View) {
    this.view = view;
  }

  locationOf(name: string): VolumeLocation {
    return this.#homes.getOrInsertComputed(name, () => readLocation(this.view, name));
  }

  /** Whether a task on this node would have the volume's data, or there are none to stay with. */
  allows(name: string, nodeId: string): boolean {
    const { nodeIds, copies } = this.locationOf(name);
    if (copies !== undefined) return copies.some(({ node }) => node.id === nodeId);
    return nodeIds.length !== 1 || nodeIds[0] === nodeId;
  }

  /** Records a pin that the current plan writes. */
  plan(pin: Pin): void {
    this.#homes.set(pin.name, { nodeIds: [pin.nodeId], isCreated: pin.isCreated, isPinned: true });
    this.#planned.set(pin.name, pin);
  }

  isPlanned(name: string): boolean {
    return this.#planned.has(name);
  }

  /** The volumes and paths of the task that have a pin, or get one when it is placed. */
  namesOf(task: VolumeUser, service: WithSpec | undefined): readonly string[] {
    const names = pinNamesOf(task);
    if (names.length === 0 || !followsPins(service)) return [];
    const wantsVolumes = wantsPins(this.view, service);
    const keepsOwn = keepsOwnData(this.view, service);
    return names.filter((name) => {
      const isOwn =
        pathOfPin(name) !== undefined || task.keptVolumes?.some((each) => each.name === name);
      const wants = isOwn === true ? keepsOwn : wantsVolumes;
      if (!wants && !this.#homes.has(name) && !volumeNamed(this.view, name)) return false;
      const { isPinned, move, isBlocked = false, nodeIds } = this.locationOf(name);
      return isPinned || isBlocked || move !== undefined || (wants && nodeIds.length <= 1);
    });
  }

  /**
   * The nodes on which the first replicas of the stack's other services use the path, or one above
   * or below it.
   */
  nodesSharing({ path, replica }: HostPath, stack: string): readonly string[] {
    const stored = this.view.listBy("volume", "label", `${STACK_LABEL}=${stack}`);
    const sharers = [...stored, ...this.#planned.values()].filter(
      ({ name, owner, replica: other }) => {
        const otherPath = pathOfPin(name);
        if (otherPath === undefined || owner !== stack || other?.service === replica.service) {
          return false;
        }
        return other?.slot === 1 && pathsOverlap(path, otherPath);
      },
    );
    return [...new Set(sharers.flatMap(({ name }) => this.locationOf(name).nodeIds))];
  }
}

function readLocation(view: View, name: string): VolumeLocation {
  const volume = volumeNamed(view, name);
  const { nodeId = "", isCreated = false, sinceMs = 0, move } = volume ?? {};
  const isBlocked = blockOf(volume) !== undefined;
  if (volume !== undefined && isPinBinding(view, volume)) {
    return { nodeIds: [nodeId], isCreated, isPinned: true, move, isBlocked };
  }
  const users = consumersOf(view, name).filter(wasAssigned);
  const ran = users.filter((task) => (ranAtMs(task) ?? -1) >= sinceMs);
  // A job may have run beside an empty volume. What counts is where the long-running services
  // wrote.
  const decisiveTasks = [
    ran.filter((task) => task.jobIteration === undefined && task.desiredState !== "remove"),
    ran,
    users.filter((task) => isLive(task) && !hasEnded(task)),
  ].find((tasks) => tasks.length > 0);
  const home = { isPinned: false, move, isBlocked };
  if (decisiveTasks !== undefined) {
    return { ...home, nodeIds: lastNodesOf(decisiveTasks), isCreated: ran.length > 0 };
  }
  const copies = currentCopiesOf(view, name, volume);
  if (copies.length > 1) return { ...home, nodeIds: [], isCreated: true, copies };
  return { ...home, nodeIds: copies.map(({ node }) => node.id), isCreated: copies.length > 0 };
}

/**
 * Whether a pin is binding. One with data or a move always is. One without data is binding only
 * while a live task uses it, or if it is for a named volume that no other node has.
 */
function isPinBinding(view: View, volume: Volume): boolean {
  const { name, nodeId, isCreated, move, replica } = volume;
  if (nodeId === "" || isCreated || move !== undefined) return nodeId !== "";
  const isUsed = (task: Task): boolean => task.nodeId === nodeId && isLive(task) && !hasEnded(task);
  if (consumersOf(view, name).some(isUsed)) return true;
  return (
    replica === undefined &&
    currentCopiesOf(view, name, volume).every(({ node }) => node.id === nodeId)
  );
}

/** The copies of a volume, without the copies that a move or a release has left behind. */
function currentCopiesOf(view: View, name: string, volume: Volume | undefined): ReportedCopy[] {
  return copiesOf(view, name).filter(({ node }) => !volume?.formerNodeIds?.includes(node.id));
}

/** The node of the newest task of each replica. */
function lastNodesOf(tasks: readonly Task[]): readonly string[] {
  const oldestFirst = tasks.toSorted((a, b) => a.createdAtMs - b.createdAtMs);
  return [...new Set(new Map(oldestFirst.map((task) => [replicaKey(task), task.nodeId])).values())];
}
