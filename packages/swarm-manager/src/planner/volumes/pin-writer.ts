import {
  type KeptVolume,
  type Node,
  type Service,
  type Task,
  type View,
  volumeNamed,
} from "@waggle/swarm-state";
import {
  externalSourcesOf,
  hostPathsOf,
  isVolumeName,
  localSourcesOf,
  pinNamesOf,
  volumeId,
} from "@waggle/swarm-state/internal";
import type { PlanBuilder } from "../plan-builder.ts";
import type { ChangedIds } from "../planner.ts";
import { isLive, wasAssigned } from "../task-predicates.ts";
import { keepsOwnData } from "./own-data.ts";
import { ownershipOf } from "./ownership.ts";
import { isBlockedByMove, type Pin, ranAtMs, type VolumePins } from "./pins.ts";

/** The volume pins that a task's assignment relies on or creates. */
export interface VolumeClaim {
  /** The value of `Task.requiredVolumes`. */
  readonly required: readonly string[] | undefined;
  /**
   * Whether the pins that the assignment relies on are stored, and no move keeps the task from
   * starting.
   */
  holds(view: View): boolean;
  /** Adds the new pins to the task's group. Call it right after the task was added. */
  write(): void;
}

/** Adds the pins of volumes to a plan of the scheduler. */
export class PinWriter {
  readonly #pins: VolumePins;
  readonly #out: PlanBuilder;
  /** Ids of the tasks that `observe` has read. */
  readonly #seen = new Set<string>();

  constructor(pins: VolumePins, out: PlanBuilder) {
    this.#pins = pins;
    this.#out = out;
  }

  /** Pins volumes where their tasks already are, and records that an Engine has created one. */
  observe(changed: ChangedIds | undefined): void {
    const { view } = this.#pins;
    for (const id of changed?.tasks ?? []) {
      const task = view.get("task", id);
      if (task !== undefined) this.#observeTask(task);
    }
    const services = changed
      ? Array.from(changed.services, (id) => view.get("service", id))
      : view.list("service");
    for (const service of services) {
      if (service === undefined) continue;
      if (isSettled(view, service)) continue;
      for (const task of view.tasksOfService(service.id)) this.#observeTask(task);
    }
  }

  /** Claims the task's volumes on a node. Returns `undefined` if no pin concerns the task. */
  claim(task: Task, service: Service | undefined, { id: nodeId }: Node): VolumeClaim | undefined {
    const pins = this.#pins;
    const names = pins.namesOf(task, service);
    const external = externalSourcesOf(task.spec);
    if (names.length + external.length === 0) return undefined;
    const pinned = names.filter((name) => pins.locationOf(name).isPinned);
    const created = names.filter((name) => pins.locationOf(name).isCreated);
    const required = [...new Set([...created, ...external])].filter(isVolumeName);
    return {
      required: required.length > 0 ? required : undefined,
      holds: (view) =>
        pinned.every((name) => {
          const volume = volumeNamed(view, name);
          return volume?.nodeId === nodeId && !isBlockedByMove(volume);
        }),
      write: () => {
        for (const name of names) {
          if (!pinned.includes(name)) {
            this.#write(task.id, task, { name, nodeId, isCreated: created.includes(name) });
          }
        }
      },
    };
  }

  #observeTask(stored: Task): void {
    if (!wasAssigned(stored) || this.#seen.has(stored.id)) return;
    if (stored.status.volumes === undefined && pinNamesOf(stored).length === 0) return;
    this.#seen.add(stored.id);
    const pins = this.#pins;
    const service = pins.view.get("service", stored.serviceId);
    const task = this.#adoptVolumes(stored, service);
    for (const name of pins.namesOf(task, service)) {
      const { nodeIds, isPinned, isCreated, move } = pins.locationOf(name);
      const [nodeId] = nodeIds;
      if (nodeId === undefined || isBlockedByMove({ move }) || pins.isPlanned(name)) continue;
      const { sinceMs = this.#out.nowMs } = volumeNamed(pins.view, name) ?? {};
      const isNews = !isCreated && task.nodeId === nodeId && (ranAtMs(task) ?? -1) >= sinceMs;
      if (!isPinned || isNews) {
        this.#write(name, task, { name, nodeId, isCreated: isCreated || isNews });
      }
    }
  }

  /**
   * Pins the volumes that the task has reported and did not get from the managers. Returns the task
   * with them.
   */
  #adoptVolumes(stored: Task, service: Service | undefined): Task {
    const { view } = this.#pins;
    const added = unknownVolumesOf(stored);
    if (added.length === 0 || stored.jobIteration !== undefined || !keepsOwnData(view, service)) {
      return stored;
    }
    const { id, nodeId, keptVolumes = [] } = stored;
    const task = { ...stored, keptVolumes: [...keptVolumes, ...added] };
    this.#out.update(id, task);
    // The live task has the data that count, also if an earlier one has reported first.
    if (task.slot !== 0 && (isLive(task) || isNewest(view, task))) {
      for (const { name } of added) {
        if (!this.#pins.isPlanned(name)) {
          this.#write(id, task, { name, nodeId, isCreated: ranAtMs(task) !== undefined });
        }
      }
    }
    return task;
  }

  #write(group: string, task: Task, place: Pin): void {
    const { view } = this.#pins;
    const stored = volumeNamed(view, place.name);
    const ownership = stored?.owner === undefined ? ownershipOf(task, place.name) : {};
    const pin = { ...place, ...ownership };
    const sinceMs = stored?.nodeId === pin.nodeId ? stored.sinceMs : this.#out.nowMs;
    if (stored === undefined) {
      this.#out.create(group, { kind: "volume", id: volumeId(pin.name), ...pin, sinceMs });
    } else this.#out.update(group, { ...stored, ...pin, sinceMs });
    this.#pins.plan({ ...stored, ...pin });
  }
}

/**
 * Whether the service's tasks show no data that lack a pin. One running task stands for the others.
 */
function isSettled(view: View, service: Service): boolean {
  const isCreated = (name: string): boolean => volumeNamed(view, name)?.isCreated === true;
  if (!localSourcesOf(service.spec.task).every(isCreated)) return false;
  if (!keepsOwnData(view, service)) return true;
  const [task] = view.listBy("task", "running", service.id);
  if (task === undefined) return true;
  return (
    unknownVolumesOf(task).length === 0 && hostPathsOf(task).every(({ name }) => isCreated(name))
  );
}

function unknownVolumesOf({ status: { volumes = [] }, keptVolumes = [] }: Task): KeptVolume[] {
  return volumes.filter(({ name }) => !keptVolumes.some((kept) => kept.name === name));
}

/** Whether no later task of its replica has reported volumes. */
function isNewest(view: View, task: Task): boolean {
  return [...view.tasksOfReplica(task)].every(
    ({ createdAtMs, status }) => createdAtMs <= task.createdAtMs || status.volumes === undefined,
  );
}

/**
 * The fields with which an agent notices that one of these volumes has vanished, or is an old copy.
 */
export function requiredFieldsOf(
  view: View,
  requiredVolumes: readonly string[],
): Pick<Task, "requiredVolumes" | "pins"> {
  const volumes = requiredVolumes.flatMap((name) => volumeNamed(view, name) ?? []);
  return { requiredVolumes, pins: volumes.map(({ name, sinceMs }) => ({ name, sinceMs })) };
}
