import {
  type Node,
  type StoreHistory,
  type View,
  volumeNamed,
  type VolumeStore,
} from "@waggle/swarm-state";
import { messageOf, withDeadline } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../../control/method.ts";
import { consistencyGroupOf } from "../../planner/volumes/consumers.ts";
import { offersVolumes } from "../../rules/offers-volumes.ts";
import { isAsideId } from "../../rules/set-aside-volumes.ts";
import { allStoresOf } from "../../rules/copy-stores.ts";
import { nodeStateText } from "../../rules/volume-advice.ts";
import { exactTimeText } from "../../rules/exact-time.ts";
import { namedNode } from "../../rules/format.ts";
import type { HistoryEntry, VolumeHistory } from "./api.ts";
import { type MeasureResult, bytesOf, measureData } from "./measure.ts";
import { nodesWith } from "./views.ts";

/** Timeout for a node to list the recovery points in a copy store. */
const HISTORY_QUERY_TIMEOUT_MS = 8_000;

/** How a manager reaches the copies on nodes. */
export type HistoryContext = Pick<
  ControlContext,
  "clock" | "systemClock" | "openData" | "openVolumes"
>;

/** The id of the data that a move has set aside. It is the same for all volumes of the move. */
export function asideIdOf(kind: "restore" | "failover", groupId: string): string {
  return `before-${kind}-${groupId.slice(0, 8)}`;
}

export function asideNameOf(name: string, asideId: string): string {
  return `${name.slice(0, 200)}-${asideId}`;
}

/**
 * Converts a time of the replicated state to system time, which recovery points use. The state's
 * clock can be ahead.
 */
export function toSystemTime({ clock, systemClock = clock }: HistoryContext, ms: number): number {
  return ms - Math.max(0, (clock?.now() ?? 0) - (systemClock?.now() ?? 0));
}

/**
 * Queries the nodes for all copies of a volume except the one in use. The state determines only
 * which nodes to query. Never rejects.
 */
export async function fetchHistory(
  context: HistoryContext,
  view: View,
  name: string,
): Promise<VolumeHistory> {
  const [volumes, ...answers] = await Promise.all([
    fetchOtherVolumes(context, view, name),
    ...allStoresOf(view, name).map((store) => fetchStorePoints(context, view, { ...store, name })),
  ]);
  const entries = [...withoutDuplicates(answers.flatMap((answer) => answer.entries)), ...volumes];
  return {
    entries: entries.sort((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0)),
    warnings: [...new Set(answers.flatMap(({ warnings }) => warnings))],
    isIncomplete: answers.some(({ isIncomplete }) => isIncomplete) || undefined,
    completeAfterMs: completeAfter(answers),
  };
}

/**
 * Removes duplicate recovery points. A machine that rejoins may still have a copy store whose
 * points have moved. The recorded store comes first.
 */
function withoutDuplicates(points: readonly HistoryEntry[]): HistoryEntry[] {
  const seen = new Set<string>();
  return points.filter(({ id, atMs }) => !seen.has(`${id} ${atMs}`) && seen.add(`${id} ${atMs}`));
}

async function fetchStorePoints(
  context: HistoryContext,
  view: View,
  { nodeId, storeId, name }: VolumeStore & { readonly name: string },
): Promise<VolumeHistory> {
  const place = nodeStateText(view, nodeId);
  const answer = await queryStore(context, view, { nodeId, storeId });
  if (typeof answer === "string") {
    return {
      entries: [],
      warnings: [`Points are not listed for ${place}${answer}.`],
      isIncomplete: true,
      completeAfterMs: lastPointAtMs(view, name, storeId),
    };
  }
  if (answer?.names.includes(name) !== true) return { entries: [], warnings: [] };
  const others = companionsAmong(view, name, answer.names);
  const entries = answer.points.map((point): HistoryEntry => ({
    ...point,
    nodeId,
    storeId,
    ...(point === answer.points.at(-1) && {
      isWholeCopy: true,
      changedAtMs: answer.changedAtMs?.[name],
    }),
    volume: name,
    others,
  }));
  if (answer.gaveUpAtMs === undefined) return { entries, warnings: [] };
  const when = exactTimeText(answer.gaveUpAtMs);
  return {
    entries,
    warnings: [`The disk of ${place} was full at ${when}, so old points were given up.`],
  };
}

/**
 * The recorded time of a store's last point. `undefined` for a store that may have got later ones.
 */
function lastPointAtMs(view: View, name: string, storeId: string): number | undefined {
  const { target, copy, earlier } = volumeNamed(view, name)?.standby ?? {};
  if (storeId === target?.storeId || storeId === copy?.storeId) return undefined;
  return earlier?.find((store) => store.storeId === storeId)?.lastAtMs;
}

function completeAfter(answers: readonly VolumeHistory[]): number | undefined {
  const missing = answers.filter(({ isIncomplete }) => isIncomplete);
  const latestMs = Math.max(...missing.map(({ completeAfterMs = Infinity }) => completeAfterMs));
  return Number.isFinite(latestMs) ? latestMs : undefined;
}

/**
 * Queries a copy store for its recovery points. On failure, returns the reason as a fragment to
 * append to the node's name and state.
 */
async function queryStore(
  { clock, openVolumes }: HistoryContext,
  view: View,
  { nodeId, storeId }: VolumeStore,
): Promise<StoreHistory | undefined | string> {
  const node = view.get("node", nodeId);
  if (node === undefined) return undefined;
  if (node.status.state === "down") return "";
  if (clock === undefined || openVolumes === undefined) return ": this manager cannot reach it";
  if (!offersVolumes(node)) return ": it needs a running Docker Engine";
  try {
    return await withDeadline(clock, HISTORY_QUERY_TIMEOUT_MS, (signal) =>
      openVolumes(node, signal).points.history(storeId),
    );
  } catch (error) {
    return `: ${messageOf(error)}`;
  }
}

/** The data that restores and failovers have set aside, and the old copies on other nodes. */
async function fetchOtherVolumes(
  context: HistoryContext,
  view: View,
  name: string,
): Promise<HistoryEntry[]> {
  const prefix = asideNameOf(name, "");
  const { nodeId: pinnedId, asides: recorded = [] } = volumeNamed(view, name) ?? {};
  const recordOf = (id: string): Partial<HistoryEntry> | undefined => {
    const aside = recorded.find((each) => each.id === id);
    return aside && { origin: aside.origin, setAsideAtMs: toSystemTime(context, aside.atMs) };
  };
  const holders = nodesWith(view, name);
  // What was set aside stays on its node when the volume leaves.
  const queries = [...view.list("node")].flatMap((node) => {
    const names = volumesOn(view, node);
    const asides = names
      .filter((each) => each.startsWith(prefix) && isAsideId(each.slice(prefix.length)))
      .map((place) => {
        const id = place.slice(prefix.length);
        const ending = `-${id}`;
        const together = names.filter((each) => each.endsWith(ending));
        return { node, place, id, together: together.map((each) => each.slice(0, -ending.length)) };
      });
    if (node.id === pinnedId || !holders.includes(node)) return asides;
    return [
      ...asides,
      { node, place: name, id: `on-${namedNode(view, node.id).name}`, together: names },
    ];
  });
  return (await measureData(context, queries))
    .filter(({ answer }) => answer !== "missing")
    .map(({ node, place, id, together, answer }) => ({
      ...recordOf(id),
      id,
      nodeId: node.id,
      volume: place,
      atMs: changeOf(answer),
      changedAtMs: changeOf(answer),
      bytes: bytesOf(answer),
      others: volumeNamed(view, name) ? companionsAmong(view, name, together) : [],
    }));
}

/**
 * The volumes that the node reports. What its last restores have set aside may not be in its report
 * yet.
 */
function volumesOn(view: View, { id, description }: Node): string[] {
  const reported = description?.engine.volumes?.items.map(({ name }) => name) ?? [];
  const recent = [...view.listBy("volume", "node", id)].flatMap(({ name, asides }) => {
    const last = asides?.at(-1);
    return last?.nodeId === id ? asideNameOf(name, last.id) : [];
  });
  return [...new Set([...reported, ...recent])];
}

/** When the data last changed. An empty folder has a modification time too, but no data. */
function changeOf(answer: MeasureResult): number | undefined {
  return typeof answer === "object" && answer.isEmpty !== true ? answer.changedAtMs : undefined;
}

/**
 * Those of `names` that are restored together with the volume: all that its services use too.
 * Without a pin, that is not known, so all do.
 */
function companionsAmong(view: View, name: string, names: readonly string[]): string[] {
  const volume = volumeNamed(view, name);
  const group = volume && volume.nodeId !== "" ? consistencyGroupOf(view, volume) : undefined;
  return names.filter(
    (other) => other !== name && (group?.some((each) => each.name === other) ?? true),
  );
}
