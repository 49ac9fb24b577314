import type { Service, Task, UpdateConfig, View } from "@waggle/swarm-state";
import { keyInService, readReplica } from "../replicas.ts";
import { UPDATE_TASKS_PER_PLAN_MAX } from "../limits.ts";
import { endedByItself } from "../restart-policy.ts";
import { isOutdated } from "../dirty-tasks.ts";
import {
  classifyReplica,
  firstEnded,
  hasFailed,
  isBusy,
  phaseOf,
  settledAtMs,
  updateConfigOf,
} from "./update-progress.ts";
import type { UpdatedReplica, UpdatePhase } from "./update-progress.ts";

/** The slot, or in a global service the id of the node. */
type Key = number | string;

/** The order in which outdated replicas are updated. */
export const UPDATE_PRIORITIES = ["retry", "idle", "serving"] as const;
export type UpdatePriority = (typeof UPDATE_PRIORITIES)[number];

/**
 * The progress of one service's update. Keeps a few facts on each replica, so that a changed task
 * costs the same in large and small services. Everything follows from the state: a new tracker for
 * the same state has the same content.
 */
export class UpdateTracker {
  readonly config: UpdateConfig;
  #service: Service;
  /** The last task that was read; `undefined` when all were. */
  #lastRead: string | undefined = "";
  /** All replicas with a task that counts. */
  readonly #known = new Set<Key>();
  readonly #outdated: Record<UpdatePriority, Set<Key>> = {
    retry: new Set(),
    idle: new Set(),
    serving: new Set(),
  };
  /** Replicas with several live tasks, or with one that has the version of an earlier spec. */
  readonly #mixed = new Set<Key>();
  readonly #busy = new Set<Key>();
  /** Replicas that count towards the failure ratio. */
  readonly #concerned = new Set<Key>();
  /** The first task of the update that failed in each replica. */
  readonly #failed = new Map<Key, Task>();
  /** When the new task of each updated replica was first observed running. */
  readonly #settledAtMs = new Map<Key, number>();
  /** Updated replicas whose new task does not run yet. */
  readonly #unsettled = new Set<Key>();

  /** Call {@link read} before anything else. */
  constructor(service: Service) {
    this.#service = service;
    this.config = updateConfigOf(service);
  }

  get phase(): UpdatePhase {
    return phaseOf(this.#service.updateStatus);
  }

  /** Reads the next tasks of the service. Returns whether all are read. */
  read(view: View): boolean {
    if (this.#lastRead === undefined) return true;
    let budget = UPDATE_TASKS_PER_PLAN_MAX;
    for (const task of view.tasksOfService(this.#service.id, this.#lastRead)) {
      if (budget-- === 0) return false;
      this.#lastRead = task.id;
      const key = keyInService(task);
      if (!this.#known.has(key)) this.#add(view, key);
    }
    this.#lastRead = undefined;
    for (const priority of UPDATE_PRIORITIES) {
      this.#outdated[priority] = sorted(this.#outdated[priority]);
    }
    return true;
  }

  /**
   * Switches the tracker to this version of the service if its data stay valid, and returns whether
   * it did. They stay valid if nothing has changed, or if the update has only just begun and so has
   * no tasks yet.
   */
  tryAdopt(service: Service): boolean {
    const before = this.#service;
    const hasBegun = this.phase === "idle" && phaseOf(service.updateStatus) === "updating";
    if (before !== service && !(hasBegun && hasSameSpecObject(before, service))) return false;
    this.#service = service;
    return true;
  }

  /** Whether an update or a rollback is running. */
  get isUnderWay(): boolean {
    return this.phase === "updating" || this.phase === "rolling-back";
  }

  /** Whether no update is running or paused, and none is necessary. */
  get isSettled(): boolean {
    return this.phase === "idle" && this.outdatedCount === 0 && this.#mixed.size === 0;
  }

  /** Number of replicas that still have to be updated. */
  get outdatedCount(): number {
    return UPDATE_PRIORITIES.reduce((sum, priority) => sum + this.#outdated[priority].size, 0);
  }

  /** Call it when a task has changed, and when its node has. */
  taskChanged(view: View, task: Task): void {
    const key = keyInService(task);
    this.#remove(key);
    this.#add(view, key);
  }

  /** Outdated replicas, in the order in which they are updated. */
  outdated(view: View, priority: UpdatePriority): Iterable<UpdatedReplica> {
    return this.#read(view, this.#outdated[priority]);
  }

  /** Replicas with several live tasks, or with tasks that lack the current version. */
  mixed(view: View): Iterable<UpdatedReplica> {
    return this.#read(view, this.#mixed);
  }

  /** Replicas that count for `parallelism`. */
  *busy(view: View, nowMs: number): Generator<UpdatedReplica> {
    for (const updated of this.#read(view, this.#busy)) {
      if (isBusy(updated, this.config, nowMs)) yield updated;
      // Time only moves on, so the replica is not busy again before one of its tasks changes.
      else this.#busy.delete(keyInService(updated.replica));
    }
  }

  /**
   * If more replicas failed than `maxFailureRatio` allows, the task that failed first; else
   * `undefined`.
   */
  firstFailure(): Task | undefined {
    const { failureAction, maxFailureRatio } = this.config;
    if (failureAction === "continue") return undefined;
    if (this.#failed.size <= maxFailureRatio * this.#concerned.size) return undefined;
    return firstEnded(this.#failed.values());
  }

  /**
   * When the last new task was first observed running: `undefined` if one does not run yet, and
   * `-Infinity` if nothing was replaced.
   */
  lastSettledAtMs(): number | undefined {
    if (this.#unsettled.size > 0) return undefined;
    let latestMs = -Infinity;
    for (const timeMs of this.#settledAtMs.values()) latestMs = Math.max(latestMs, timeMs);
    return latestMs;
  }

  *#read(view: View, keys: ReadonlySet<Key>): Generator<UpdatedReplica> {
    for (const key of keys) {
      const updated = classify(view, this.#service, key);
      if (updated !== undefined) yield updated;
    }
  }

  #add(view: View, key: Key): void {
    const updated = classify(view, this.#service, key);
    if (updated === undefined) return;
    const { replica, clean, made, isUpdatable } = updated;
    this.#known.add(key);
    const isOld = (task: Task): boolean => isOutdated(this.#service, task);
    if (replica.live.length > 1 || (clean.length > 0 && replica.live.some(isOld))) {
      this.#mixed.add(key);
    }
    if (clean.length === 0 || made.length > 0) this.#concerned.add(key);
    const failed = firstEnded(made.filter((task) => hasFailed(task, this.config)));
    if (failed !== undefined) this.#failed.set(key, failed);
    if (!isUpdatable) return;
    if (clean.length === 0) this.#outdated[priorityOf(updated)].add(key);
    // Whether the update delay is over depends on the time.
    if (isBusy(updated, this.config, -Infinity)) this.#busy.add(key);
    const timeMs = settledAtMs(updated);
    if (timeMs !== undefined) this.#settledAtMs.set(key, timeMs);
    else if (made.length > 0) this.#unsettled.add(key);
  }

  #remove(key: Key): void {
    if (!this.#known.delete(key)) return;
    for (const keys of [...Object.values(this.#outdated), this.#mixed, this.#busy]) {
      keys.delete(key);
    }
    for (const keys of [this.#concerned, this.#failed, this.#settledAtMs, this.#unsettled]) {
      keys.delete(key);
    }
  }
}

function hasSameSpecObject(a: Service, b: Service): boolean {
  return a.spec === b.spec || (a.specIndex ?? a.version) === (b.specIndex ?? b.version);
}

/**
 * Sorts replicas by slot, or by node. Large services keep the order of the task ids, because
 * sorting them would take too long.
 */
function sorted(keys: Set<Key>): Set<Key> {
  if (keys.size > UPDATE_TASKS_PER_PLAN_MAX) return keys;
  return new Set([...keys].sort((a, b) => (a < b ? -1 : 1)));
}

function classify(view: View, service: Service, key: Key): UpdatedReplica | undefined {
  const name = typeof key === "number" ? { slot: key, nodeId: "" } : { slot: 0, nodeId: key };
  return classifyReplica(view, service, readReplica(view, service, name));
}

/**
 * Returns a replica's update priority. Replicas without a running task are updated first, since
 * this interrupts nothing.
 */
function priorityOf({ replica, made }: UpdatedReplica): UpdatePriority {
  if (made.some(endedByItself)) return "retry";
  return replica.live.some((task) => task.status.state === "running") ? "serving" : "idle";
}
