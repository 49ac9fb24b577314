import { STANDBY_EVERY_LABEL, volumeNamed } from "@waggle/swarm-state";
import type { Change, View } from "@waggle/swarm-state";
import {
  forwardAbort,
  type Place,
  STANDBYS_SINCE,
  understoodVersion,
} from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import { groupOf, volumesOf } from "../../../planner/volumes/users.ts";
import { changesOnlyStandby } from "../../../rules/standby.ts";
import { STANDBY_CHECK_MS, STANDBY_COPIES_AT_ONCE_MAX } from "../limits.ts";
import { noVolumes } from "../transfer.ts";
import type { Turn } from "./choose.ts";
import { isTaken, readGroup } from "./group.ts";
import { keepStandby, type Memory } from "./keep.ts";

type StandbyContext = Omit<Turn, "group" | "ended">;

/** Keeps the standby copies fresh. A key is the name of a volume. The first volume of a group does the work for all. */
export function createStandbyReconciler({
  openVolumes: open = noVolumes,
  ...context
}: LeaderContext): LeaderReconciler {
  return new StandbyReconciler({ ...context, open });
}

class StandbyReconciler implements LeaderReconciler {
  readonly name = "standbys";
  readonly parallelMax = STANDBY_COPIES_AT_ONCE_MAX;
  readonly #context: StandbyContext;
  readonly #memories = new Map<string, Memory>();
  /** Ends the work for a group, by the name of each of its volumes. */
  readonly #turns = new Map<string, AbortController>();
  #add: ((name: string) => void) | undefined;

  constructor(context: StandbyContext) {
    this.#context = context;
  }

  describe(name: string): string {
    return `keep a standby copy of volume ${name}`;
  }

  watch(add: (name: string) => void): () => void {
    this.#add = add;
    return () => undefined;
  }

  placeOf(name: string, view: View): Place {
    return { lane: volumeNamed(view, name)?.nodeId ?? "", rank: 0 };
  }

  allKeys(view: View): string[] {
    const asking = [...view.listBy("service", "label", STANDBY_EVERY_LABEL)];
    const names = Array.from(view.listBy("volume", "state", "standby"), ({ name }) => name);
    return [...names, ...asking.flatMap((service) => volumesOf(view, service))];
  }

  keysOf(change: Change, view: View): string[] {
    const { object } = change;
    if (object.kind === "task") return [];
    const standbys = view.countBy("volume", "state", "standby");
    if (standbys + view.countBy("service", "label", STANDBY_EVERY_LABEL) === 0) return [];
    const previous = change.type === "update" ? change.previous : undefined;
    if (object.kind === "volume") {
      const isRepinned = previous?.kind !== "volume" || previous.sinceMs !== object.sinceMs;
      if (isRepinned || isTaken(object)) this.#turns.get(object.name)?.abort();
      return changesOnlyStandby(change) ? [] : [object.name];
    }
    if (object.kind === "service") {
      if (previous?.kind !== "service") return volumesOf(view, object);
      return deepEqual(previous.spec, object.spec)
        ? []
        : [previous, object].flatMap((each) => volumesOf(view, each));
    }
    if (object.kind === "cluster") return this.allKeys(view);
    if (object.kind !== "node") return [];
    const isSame =
      previous?.kind === "node" &&
      previous.status.state === object.status.state &&
      deepEqual(previous.spec, object.spec);
    if (isSame) return [];
    const concerned = [
      ...view.listBy("volume", "node", object.id),
      ...view.listBy("volume", "standby", object.id),
    ];
    for (const { name, nodeId, standby } of object.status.state === "down" ? concerned : [])
      if ([nodeId, standby?.target?.nodeId].includes(object.id)) this.#turns.get(name)?.abort();
    return concerned.flatMap(({ name, standby }) => (standby ? name : []));
  }

  async reconcile(name: string, signal: AbortSignal): Promise<number | undefined> {
    const { store, clock } = this.#context;
    const view = store.view();
    const volume = volumeNamed(view, name);
    const memory = this.#memories.get(name) ?? { checkAtMs: 0, avoided: new Set<string>() };
    this.#memories.delete(name);
    if (volume === undefined || understoodVersion(view) < STANDBYS_SINCE) return undefined;
    const volumes = volume.nodeId === "" ? [volume] : groupOf(view, volume);
    const [first = volume] = volumes;
    if (first.name !== name) this.#add?.(first.name);
    // The group can split when a task ends.
    if (first.name !== name || volumes.some(isTaken))
      return volume.standby && clock.now() + STANDBY_CHECK_MS;
    const group = readGroup(view, volumes);
    if (group.settings === undefined && volumes.every(({ standby }) => !standby)) return undefined;
    this.#memories.set(name, memory);
    const ended = new AbortController();
    const unlink = forwardAbort(signal, ended);
    for (const each of volumes) this.#turns.set(each.name, ended);
    try {
      return await keepStandby({ ...this.#context, group, ended }, memory);
    } finally {
      unlink();
      ended.abort();
      for (const each of volumes)
        if (this.#turns.get(each.name) === ended) this.#turns.delete(each.name);
    }
  }
}
