import {
  type Change,
  type Node,
  type Service,
  type Stack,
  type View,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { type QueuePosition, STANDBY_EVERY_LABEL, withScope } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import { consistencyGroupOf, volumesOf } from "../../../planner/volumes/consumers.ts";
import { awaitedPointFor, wantedPointOf } from "../../../rules/deployment-points.ts";
import { changesOnlyStandby } from "../../../rules/standby.ts";
import { STANDBY_CHECK_MS, CONCURRENT_STANDBY_COPIES_MAX } from "../limits.ts";
import { noVolumes } from "../nodes.ts";
import { type ConsistencyGroup, isNeededByMove, readGroup } from "./group.ts";
import { maintainStandby } from "./maintain.ts";
import { CopyCoordinator, usesBarriers } from "./copy-coordinator.ts";
import type { StandbyRun } from "./run.ts";
import { RetryState } from "./schedule.ts";

type StandbyContext = Omit<StandbyRun, "group" | "moments" | "ended">;

/**
 * Keeps the standby copies fresh. A key is the name of a volume. The first volume of a group does
 * the work for all.
 */
export function createStandbyReconciler({
  openVolumes: open = noVolumes,
  ...context
}: LeaderContext): LeaderReconciler {
  return new StandbyReconciler({ ...context, open });
}

class StandbyReconciler implements LeaderReconciler {
  readonly name = "standbys";
  readonly parallelMax = CONCURRENT_STANDBY_COPIES_MAX;
  readonly #context: StandbyContext;
  /** The retry state of each group, by the name of its first volume. */
  readonly #retries = new Map<string, RetryState>();
  /** Aborts the current run of a group, by the name of each of its volumes. */
  readonly #runs = new Map<string, AbortController>();
  readonly #coordinator = new CopyCoordinator((name) => this.#enqueue?.(name));
  #enqueue: ((name: string) => void) | undefined;

  constructor(context: StandbyContext) {
    this.#context = context;
  }

  describe(name: string): string {
    return `keep a standby copy of volume ${name}`;
  }

  watch(add: (name: string) => void): () => void {
    this.#enqueue = add;
    return () => undefined;
  }

  placeOf(name: string, view: View): QueuePosition {
    // Copies that wait for each other must all run concurrently.
    const point = awaitedPointFor(view, [name]);
    if (point !== undefined && usesBarriers(view, point)) return { lane: name, rank: 0 };
    return { lane: volumeNamed(view, name)?.nodeId ?? "", rank: 0 };
  }

  allKeys(view: View): string[] {
    const requestingServices = [...view.listBy("service", "label", STANDBY_EVERY_LABEL)];
    const names = Array.from(view.listBy("volume", "state", "standby"), ({ name }) => name);
    const wanted = [...view.listBy("stack", "state", "deploying")].flatMap(
      (stack) => wantedPointOf(stack)?.volumes ?? [],
    );
    return [
      ...names,
      ...wanted,
      ...requestingServices.flatMap((service) => volumesOf(view, service)),
    ];
  }

  keysOf(change: Change, view: View): string[] {
    const { object } = change;
    if (object.kind === "stack") return this.#keysOfStack(object, change);
    if (object.kind === "task" || !hasStandbys(view)) return [];
    // An update never changes the kind of an object.
    const previous = change.type === "update" ? change.previous : undefined;
    if (object.kind === "volume") {
      this.#interruptForVolume(object, previous as Volume | undefined);
      const { requestedAtMs } = (previous as Volume | undefined)?.standby ?? {};
      const hasNewRequest = (object.standby?.requestedAtMs ?? 0) > (requestedAtMs ?? 0);
      return changesOnlyStandby(change) && !hasNewRequest ? [] : [object.name];
    }
    if (object.kind === "service") {
      return keysOfService(view, object, previous as Service | undefined);
    }
    if (object.kind === "node") return this.#keysOfNode(view, object, previous as Node | undefined);
    return object.kind === "cluster" ? this.allKeys(view) : [];
  }

  /** The volumes of which a deployment has begun or ceased to want a point. */
  #keysOfStack(stack: Stack, change: Change): string[] {
    const wanted = change.type === "delete" ? undefined : wantedPointOf(stack);
    const before = wantedPointOf(change.type === "update" ? (change.previous as Stack) : stack);
    if (deepEqual(wanted, before)) return [];
    this.#coordinator.end(stack.id);
    return [...(wanted?.volumes ?? []), ...(before?.volumes ?? [])];
  }

  #interruptForVolume(volume: Volume, previous: Volume | undefined): void {
    const hasNewPin = previous?.sinceMs !== volume.sinceMs;
    if (hasNewPin || isNeededByMove(volume)) this.#runs.get(volume.name)?.abort();
  }

  /**
   * The volumes affected by a change of a node. Also aborts the runs that copy from or to a node
   * that is down.
   */
  #keysOfNode(view: View, node: Node, previous: Node | undefined): string[] {
    const isUnchanged =
      previous?.status.state === node.status.state && deepEqual(previous.spec, node.spec);
    if (isUnchanged) return [];
    const volumes = [
      ...view.listBy("volume", "node", node.id),
      ...view.listBy("volume", "standby", node.id),
    ];
    for (const { name, nodeId, standby } of volumes) {
      const needsNode = nodeId === node.id || standby?.target?.nodeId === node.id;
      if (needsNode && node.status.state === "down") this.#runs.get(name)?.abort();
    }
    return volumes.filter(({ standby }) => standby !== undefined).map(({ name }) => name);
  }

  async reconcile(name: string, signal: AbortSignal): Promise<number | undefined> {
    const { store, clock } = this.#context;
    const view = store.view();
    const volume = volumeNamed(view, name);
    // The leader remembers a group only as long as it has runs.
    const retries = this.#retries.get(name) ?? new RetryState();
    this.#retries.delete(name);
    if (volume === undefined) return undefined;

    const volumes = volume.nodeId === "" ? [volume] : consistencyGroupOf(view, volume);
    const [first = volume] = volumes;
    const isFirst = first.name === name;
    if (!isFirst) this.#enqueue?.(first.name);
    // The group can split when a task ends, so each volume with a standby comes back later.
    if (!isFirst || volumes.some(isNeededByMove)) {
      return volume.standby === undefined ? undefined : clock.now() + STANDBY_CHECK_MS;
    }

    const group = readGroup(view, volumes);
    const hasStandby = volumes.some(({ standby }) => standby !== undefined);
    if (group.settings === undefined && !hasStandby) return undefined;
    this.#retries.set(name, retries);
    return withScope(signal, (ended) => this.#run(group, retries, ended));
  }

  async #run(
    group: ConsistencyGroup,
    retries: RetryState,
    ended: AbortController,
  ): Promise<number> {
    for (const { name } of group.volumes) this.#runs.set(name, ended);
    try {
      return await maintainStandby(
        { ...this.#context, group, moments: this.#coordinator, ended },
        retries,
      );
    } finally {
      for (const { name } of group.volumes) {
        if (this.#runs.get(name) === ended) this.#runs.delete(name);
      }
    }
  }
}

/** Whether any volume has a standby, or any service asks for one. */
function hasStandbys(view: View): boolean {
  return (
    view.countBy("volume", "state", "standby") > 0 ||
    view.countBy("service", "label", STANDBY_EVERY_LABEL) > 0
  );
}

/** The volumes of the service before and after a change of its spec. */
function keysOfService(view: View, service: Service, previous: Service | undefined): string[] {
  if (previous === undefined) return volumesOf(view, service);
  if (deepEqual(previous.spec, service.spec)) return [];
  return [...volumesOf(view, previous), ...volumesOf(view, service)];
}
