import type { Service, Task, View } from "@waggle/swarm-state";
import {
  COUNTED_TASKS_PER_PLAN_MAX,
  NEW_TASKS_PER_PLAN_MAX,
  TRACKED_REPLICAS_MIN,
} from "../limits.ts";
import { LiveReplicas } from "./live-replicas.ts";
import type { ChangedIds, PlannedChange } from "../planner.ts";
import { ReplicaCounter } from "./replica-counter.ts";

interface SteadyService {
  /** Number of the service's replicas. */
  readonly replicas: number;
  /** Whether their slots may be others than 1 to this number. */
  readonly hasGaps: boolean;
  /** Tasks that were planned and are not in the state yet. */
  readonly awaited: Set<string>;
}

/** The slots that scaling a service changes. */
export interface ScalingSlots {
  readonly added: readonly number[];
  readonly removed: readonly number[];
  /** Slots whose task may have waited for a deleted one. */
  readonly waiting: readonly number[];
}

/** A step in counting the replicas of a large service. */
export interface CountingStep extends ScalingSlots {
  /** The tasks that were read. */
  readonly tasks: readonly Task[];
}

const NO_SCALING: ScalingSlots = { added: [], removed: [], waiting: [] };

/**
 * Replicated services that have as many replicas as they should. When such a service is scaled,
 * only the added or removed slots need a check, not all of its tasks. Later changes of its tasks
 * are checked one by one.
 */
export class SteadyServices {
  readonly #services = new Map<string, SteadyService>();
  /** The live replicas of large services, by service id. */
  readonly #live = new Map<string, LiveReplicas>();
  /** The counters of large services whose replica count is not known yet. */
  readonly #counters = new Map<string, ReplicaCounter>();
  readonly #unfinished = new Set<string>();
  /** Slots that the current plan may still change. */
  #budget = NEW_TASKS_PER_PLAN_MAX;

  /**
   * Services with more slots to change than earlier plans had budget for. The tasks of those plans
   * cause the next one.
   */
  get unfinished(): ReadonlySet<string> {
    return this.#unfinished;
  }

  /** Services whose replicas are still being counted. Each needs another plan. */
  get uncounted(): Iterable<string> {
    return this.#counters.keys();
  }

  /** Updates the tables from the changes. Call it at the start of each plan. */
  refresh(view: View, changed: ChangedIds | undefined): void {
    this.#budget = NEW_TASKS_PER_PLAN_MAX;
    if (changed === undefined || changed.portion?.isFirst === true) {
      for (const each of [this.#services, this.#live, this.#counters, this.#unfinished]) {
        each.clear();
      }
    }
    for (const id of changed?.services ?? []) {
      if (view.countBy("task", "service", id) === 0) this.#services.set(id, steady(0, false));
      this.#track(view, id);
    }
    for (const id of changed?.tasks ?? []) {
      const task = view.get("task", id);
      if (task === undefined) {
        for (const live of this.#live.values()) live.set(id, undefined);
        for (const counter of this.#counters.values()) counter.set(id, undefined);
      } else {
        this.#services.get(task.serviceId)?.awaited.delete(id);
        (this.#live.get(task.serviceId) ?? this.#counters.get(task.serviceId))?.set(id, task);
      }
    }
  }

  /** Call it before all replicas of the service are checked, or when it was removed. */
  forget(id: string): void {
    this.#services.delete(id);
    this.#counters.delete(id);
    this.#unfinished.delete(id);
  }

  /**
   * Records that all replicas of the service were checked. `slots` are those that it keeps or gets.
   */
  checked({ id, spec: { mode } }: Service, slots: readonly number[]): void {
    const hasGaps = slots.some((slot) => slot > slots.length);
    if (mode.type === "replicated" && slots.length === mode.replicas) {
      this.#services.set(id, steady(slots.length, hasGaps));
    } else this.#services.delete(id);
  }

  /** Records the tasks that a plan creates. */
  planned(changes: readonly PlannedChange[]): void {
    for (const { type, object } of changes) {
      if (type === "create" && object.kind === "task") {
        this.#services.get(object.serviceId)?.awaited.add(object.id);
      }
    }
  }

  /**
   * Reads the next tasks of a large service that is not known yet. The caller checks them one by
   * one. With the last ones come the slots to add or remove. `undefined` if this is no such
   * service, or if all replicas must be checked together.
   */
  count(view: View, { id, spec: { mode } }: Service): CountingStep | undefined {
    if (mode.type !== "replicated" || this.#services.has(id) || this.#live.has(id)) {
      return undefined;
    }
    if (view.countBy("task", "service", id) <= COUNTED_TASKS_PER_PLAN_MAX) return undefined;
    const counter = this.#counters.getOrInsertComputed(id, () => new ReplicaCounter(id));
    const tasks = counter.read(view);
    if (!counter.isDone) return { ...NO_SCALING, tasks };
    const { live } = counter;
    this.#counters.delete(id);
    this.#live.set(id, live);
    const replicas = counter.count();
    if (replicas === undefined) return undefined;
    const known = steady(replicas, live.freeSlots(1)[0] !== replicas + 1);
    this.#services.set(id, known);
    const slots = replicas === mode.replicas ? NO_SCALING : this.#resize(id, known, mode.replicas);
    return slots && { ...slots, waiting: live.waitingSlots(), tasks };
  }

  /**
   * The slots that an update of the service adds or removes, as many as the plan has budget for.
   * `undefined` if all replicas must be checked.
   */
  scale({ id, spec: { mode } }: Service, changed: ChangedIds): ScalingSlots | undefined {
    const known = this.#services.get(id);
    if (known === undefined || known.awaited.size > 0 || mode.type !== "replicated") {
      return undefined;
    }
    if (changed.wokenServices?.has(id) !== false) return undefined;
    // A deleted task matters only if it was live, or if another one waited for it.
    const hasLostTasks = changed.servicesOfDeletedTasks?.has(id) !== false;
    const waiting = hasLostTasks ? this.#exactTable(id, known)?.waitingSlots() : [];
    const slots = waiting && this.#resize(id, known, mode.replicas);
    return slots && { ...slots, waiting };
  }

  #resize(
    id: string,
    known: SteadyService,
    wanted: number,
  ): Omit<ScalingSlots, "waiting"> | undefined {
    const live = this.#exactTable(id, known);
    const isDown = wanted < known.replicas;
    const hasGaps = isDown || known.hasGaps;
    if (hasGaps && live === undefined) return undefined;
    const count = Math.min(Math.abs(wanted - known.replicas), this.#budget);
    this.#budget -= count;
    const replicas = known.replicas + (isDown ? -count : count);
    if (replicas === wanted) this.#unfinished.delete(id);
    else this.#unfinished.add(id);
    if (count === 0) return NO_SCALING;
    this.#services.set(id, steady(replicas, hasGaps));
    if (isDown) return { added: [], removed: live?.surplusSlots(count) ?? [] };
    const added =
      live?.freeSlots(count) ?? Array.from({ length: count }, (_, at) => known.replicas + 1 + at);
    return { added, removed: [] };
  }

  #exactTable(id: string, { replicas }: SteadyService): LiveReplicas | undefined {
    const table = this.#live.get(id);
    return table?.isExactly(replicas) === true ? table : undefined;
  }

  /**
   * Starts tracking a service's live replicas. Creating the table reads all tasks. So it is created
   * while the service is still small, or when it is needed.
   */
  #track(view: View, id: string): void {
    const mode = view.get("service", id)?.spec.mode;
    const known = this.#services.get(id);
    if (mode?.type !== "replicated") this.#live.delete(id);
    else if (known !== undefined && !this.#live.has(id)) {
      const isWanted =
        known.replicas < TRACKED_REPLICAS_MIN
          ? mode.replicas >= TRACKED_REPLICAS_MIN
          : known.hasGaps || mode.replicas < known.replicas;
      if (isWanted) this.#live.set(id, new LiveReplicas(view.tasksOfService(id)));
    }
  }
}

function steady(replicas: number, hasGaps: boolean): SteadyService {
  return { replicas, hasGaps, awaited: new Set() };
}
