import { type Change, type ChangeEvent, hasEnded, type View } from "@waggle/swarm-state";
import { Backoff } from "@waggle/swarm-state/internal";
import type {
  ChangedIds,
  Plan,
  PlannedChange,
  Planner,
  ScheduledRecheck,
} from "../planner/planner.ts";
import { isLive } from "../planner/task-predicates.ts";
import { changesOnlyStandby } from "../rules/standby.ts";
import {
  CHANGED_IDS_MAX,
  FAILURE_BACKOFF_MS_MAX,
  FAILURE_BACKOFF_MS_MIN,
  SCAN_BATCH_OBJECTS_MAX,
} from "./limits.ts";
import { isSmall, ObjectScan, weightOfNode } from "./object-scan.ts";

/** What one planner has to check next, and when. */
export class PlannerQueue {
  readonly planner: Planner;
  #all: boolean;
  /** The scan in progress, while the whole state is read in batches. */
  #scan: ObjectScan | undefined;
  #changed = new MutableChangedIds();
  readonly #wakes = new WakeQueue();
  /** When to read the whole state. */
  #wakeAllAtMs = Infinity;
  readonly #backoff = new Backoff(FAILURE_BACKOFF_MS_MIN, FAILURE_BACKOFF_MS_MAX);
  #backoffUntilMs = -Infinity;

  /**
   * Starts with the whole state. With `startsEmpty`, the planner sees only what changes from now
   * on.
   */
  constructor(planner: Planner, { startsEmpty = false }: { readonly startsEmpty?: boolean } = {}) {
    this.#all = !startsEmpty;
    this.planner = planner;
  }

  /** Adds the changed objects of an event. */
  add(event: ChangeEvent): void {
    if (event.restored || event.changes.some(concernsAll)) this.#all = true;
    if (this.#all) return;
    for (const change of event.changes) this.#changed.addChange(change);
    this.#all = this.#changed.size > CHANGED_IDS_MAX;
  }

  /** When the planner must run next; `Infinity` if nothing is planned. */
  dueAtMs(): number {
    if (this.#all || this.#scan !== undefined || this.#changed.size > 0) {
      return this.#backoffUntilMs;
    }
    return Math.max(Math.min(this.#wakeAllAtMs, this.#wakes.nextAtMs), this.#backoffUntilMs);
  }

  /**
   * Removes and returns the due objects. `undefined` means the whole state. `view` is the current
   * one.
   */
  take(nowMs: number, view: View): ChangedIds | undefined {
    const isWhole = this.#all || this.#wakeAllAtMs <= nowMs;
    const changed = this.#changed;
    for (const { kind, id } of this.#wakes.take(nowMs)) {
      changed.add(kind, id);
      if (kind === "service") changed.wokenServices.add(id);
    }
    this.#all = false;
    this.#changed = new MutableChangedIds();
    if (isWhole) {
      this.#scan = undefined;
      if (this.planner.portionsOf === undefined || isSmall(view)) return undefined;
    }
    if (this.planner.readsTasksOfNodes === true) this.#postponeNodes(changed, view);
    if (!isWhole && this.#scan === undefined) return changed;
    const scan = this.#scan ?? new ObjectScan(this.planner.portionsOf ?? []);
    scan.next(view, (kind, id) => changed.add(kind, id));
    changed.portion = { isFirst: isWhole, isLast: scan.isDone };
    this.#scan = scan.isDone ? undefined : scan;
    return changed;
  }

  /**
   * Lets the planner amend the changes of another one, unless it has to read the whole state first.
   */
  amend(view: View, nowMs: number, changes: readonly PlannedChange[]): readonly PlannedChange[] {
    if (this.#all || this.#scan !== undefined) return changes;
    return this.planner.amend?.(view, nowMs, this.#changed, changes) ?? changes;
  }

  /** Records when the planner wants to run again. `changed` is what it was called with. */
  planned({ wakeAtMs = Infinity, wakes }: Plan, changed: ChangedIds | undefined): void {
    if (wakes !== undefined) {
      for (const wake of wakes) this.#wakes.add(wake);
      return;
    }
    // A plan for a part of the state does not say when to check the rest.
    this.#wakeAllAtMs = changed === undefined ? wakeAtMs : Math.min(this.#wakeAllAtMs, wakeAtMs);
  }

  /**
   * Makes the planner check the objects of dropped changes again at `timeMs`: for a new task the
   * one that it replaces, or its whole service if it replaces none. Also checks the whole service
   * if a task was to stop without a replacement: the reason can be the service, as when it is
   * scaled down, and then the task itself looks as it should.
   */
  recheckAt(atMs: number, dropped: readonly PlannedChange[]): void {
    const creating = new Set<string>();
    const changing = new Set<string>();
    for (const { type, group } of dropped) (type === "create" ? creating : changing).add(group);
    for (const { type, group, object } of dropped) {
      const { kind, id } = object;
      if (type !== "create" && (kind === "task" || kind === "node" || kind === "service")) {
        this.#wakes.add({ kind, id, atMs });
      }
      if (kind !== "task") continue;
      const isReplacement = creating.has(group) && changing.has(group);
      const isStart = type !== "create" && isLive(object);
      // Which replica of a job comes next depends on all of them.
      if (object.jobIteration !== undefined || !(isReplacement || isStart)) {
        this.#wakes.add({ kind: "service", id: object.serviceId, atMs });
      }
    }
  }

  /**
   * The plan failed or could not be written: the planner reads the whole state again after a delay.
   */
  failed(nowMs: number): void {
    this.#all = true;
    this.#backoffUntilMs = nowMs + this.#backoff.next();
  }

  succeeded(): void {
    this.#backoff.reset();
    this.#backoffUntilMs = -Infinity;
  }

  /** Keeps the nodes that changed first, up to about one batch of tasks. The others stay queued. */
  #postponeNodes({ nodes }: MutableChangedIds, view: View): void {
    const kept = Math.ceil(SCAN_BATCH_OBJECTS_MAX / weightOfNode(view));
    for (const id of [...nodes].slice(kept)) {
      nodes.delete(id);
      this.#changed.nodes.add(id);
    }
  }
}

/** Whether it changes the swarm's settings, or the ingress networks that all nodes must be in. */
function concernsAll({ object }: Change): boolean {
  return object.kind === "cluster" || (object.kind === "network" && object.isRetired === true);
}

/** Ids of changed objects by kind. */
export class MutableChangedIds implements ChangedIds {
  readonly services: Set<string> = new Set<string>();
  readonly servicesOfDeletedTasks: Set<string> = new Set<string>();
  readonly wokenServices: Set<string> = new Set<string>();
  readonly nodes: Set<string> = new Set<string>();
  readonly tasks: Set<string> = new Set<string>();
  hasVolumes?: boolean;
  portion?: NonNullable<ChangedIds["portion"]>;

  get size(): number {
    return (
      this.services.size + this.nodes.size + this.tasks.size + (this.hasVolumes === true ? 1 : 0)
    );
  }

  add(kind: ScheduledRecheck["kind"], id: string): void {
    this[`${kind}s`].add(id);
  }

  addChange(change: Change): void {
    if (changesOnlyStandby(change)) return;
    const { type, object } = change;
    const { kind, id } = object;
    const isLastStateSeen = !this.tasks.has(id);
    if (kind === "service" || kind === "node" || kind === "task") this.add(kind, id);
    if (kind === "volume" || kind === "stack") this.hasVolumes = true;
    // Planners cannot read deleted tasks. Unless they have seen the task end, they must check its
    // service and node.
    if (type !== "delete" || kind !== "task") return;
    if (isLastStateSeen && hasEnded(object) && !isLive(object)) return;
    this.services.add(object.serviceId);
    this.servicesOfDeletedTasks.add(object.serviceId);
    if (object.nodeId !== "") this.nodes.add(object.nodeId);
  }
}

/** Objects to check again at a given time, at most once each. */
class WakeQueue {
  readonly #wakes = new Map<string, ScheduledRecheck>();
  #nextAtMs = Infinity;

  /** The earliest time, or sometimes a little earlier. */
  get nextAtMs(): number {
    return this.#nextAtMs;
  }

  /** Replaces an earlier entry for the same object. */
  add(wake: ScheduledRecheck): void {
    this.#wakes.set(`${wake.kind}/${wake.id}`, wake);
    this.#nextAtMs = Math.min(this.#nextAtMs, wake.atMs);
  }

  /** Removes and returns the due entries. */
  take(nowMs: number): readonly ScheduledRecheck[] {
    if (this.#nextAtMs > nowMs) return [];
    const due: ScheduledRecheck[] = [];
    let nextAtMs = Infinity;
    for (const [key, wake] of this.#wakes) {
      if (wake.atMs > nowMs) nextAtMs = Math.min(nextAtMs, wake.atMs);
      else {
        due.push(wake);
        this.#wakes.delete(key);
      }
    }
    this.#nextAtMs = nextAtMs;
    return due;
  }
}
