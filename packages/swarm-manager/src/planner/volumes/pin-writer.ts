import { localSourcesOf, localVolumesOf, volumeId, volumeNamed } from "@waggle/swarm-state";
import type { Node, Service, Task, View } from "@waggle/swarm-state";
import type { PlanBuilder } from "../plan-builder.ts";
import type { ChangedIds } from "../planner.ts";
import { wasAssigned } from "../task-facts.ts";
import { ranAtMs, type VolumePins } from "./pins.ts";

/** What the assignment of a task means for its volumes. */
export interface Claim {
  /** The value of `Task.requiredVolumes`. */
  readonly required: readonly string[] | undefined;
  /** Whether the pins that the assignment relies on are stored, and no move has begun. */
  holds(view: View): boolean;
  /** Adds the new pins to the task's group. Call it right after the task was added. */
  write(): void;
}

/** Adds the pins of volumes to a plan of the scheduler. */
export class PinWriter {
  readonly #pins: VolumePins;
  readonly #out: PlanBuilder;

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
      const isSettled = (source: string): boolean => volumeNamed(view, source)?.isCreated === true;
      if (localSourcesOf(service.spec.task).every(isSettled)) continue;
      for (const task of view.tasksOfService(service.id)) this.#observeTask(task);
    }
  }

  /** `undefined` if no pin concerns the task. */
  claim(task: Task, service: Service | undefined, { id: nodeId }: Node): Claim | undefined {
    const pins = this.#pins;
    const names = pins.namesOf(task, service);
    if (names.length === 0) return undefined;
    const pinned = names.filter((name) => pins.homeOf(name).isPinned);
    const required = names.filter((name) => pins.homeOf(name).isCreated);
    return {
      required: required.length > 0 ? required : undefined,
      holds: (view) =>
        pinned.every((name) => {
          const volume = volumeNamed(view, name);
          return volume?.nodeId === nodeId && volume.move === undefined;
        }),
      write: () => {
        for (const name of names)
          if (!pinned.includes(name))
            this.#write(task.id, { name, nodeId, isCreated: required.includes(name) });
      },
    };
  }

  #observeTask(task: Task): void {
    if (localVolumesOf(task).length === 0 || !wasAssigned(task)) return;
    const pins = this.#pins;
    for (const name of pins.namesOf(task, pins.view.get("service", task.serviceId))) {
      const { nodeIds, isPinned, isCreated, move } = pins.homeOf(name);
      const [nodeId] = nodeIds;
      if (nodeId === undefined || move !== undefined) continue;
      const { sinceMs = this.#out.nowMs } = volumeNamed(pins.view, name) ?? {};
      const isNews = !isCreated && task.nodeId === nodeId && (ranAtMs(task) ?? -1) >= sinceMs;
      if (!isPinned || isNews) this.#write(name, { name, nodeId, isCreated: isCreated || isNews });
    }
  }

  #write(group: string, pin: Parameters<VolumePins["plan"]>[0]): void {
    const stored = volumeNamed(this.#pins.view, pin.name);
    const sinceMs = stored?.nodeId === pin.nodeId ? stored.sinceMs : this.#out.nowMs;
    if (stored === undefined)
      this.#out.create(group, { kind: "volume", id: volumeId(pin.name), ...pin, sinceMs });
    else this.#out.update(group, { ...stored, ...pin, sinceMs });
    this.#pins.plan(pin);
  }
}
