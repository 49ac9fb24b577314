// The recovery point handling of a standby run.
import type { Node, StandbyPoints, StandbySettings } from "@waggle/swarm-state";
import { awaitedPointFor, type WantedPoint } from "../../../rules/deployment-points.ts";
import { callNode, type StandbyRun } from "./run.ts";

/** The point that a deployment waits for. */
export function awaitedPoint({ store, group, moments }: StandbyRun): WantedPoint | undefined {
  const names = group.created.map(({ name }) => name);
  const point = awaitedPointFor(store.view(), names);
  return point && names.some((name) => !moments.hasStored(point, name)) ? point : undefined;
}

/**
 * Fetches the recovery points in the copy store after a copy. `undefined` if it keeps no points.
 * @throws TaskAccessError
 */
export async function fetchPoints(
  run: StandbyRun,
  { node, storeId }: { readonly node: Node; readonly storeId: string },
  { keepMs }: StandbySettings,
): Promise<StandbyPoints | undefined> {
  if (keepMs === undefined) return undefined;
  const history = await callNode(run, node, ({ points }) => points.history(storeId));
  const [oldest] = history?.points ?? [];
  if (history === undefined || oldest === undefined) return undefined;
  const { points, gaveUpAtMs } = history;
  return {
    keepMs,
    count: points.length,
    oldestAtMs: oldest.atMs,
    bytes: points.slice(0, -1).reduce((sum, { ownBytes }) => sum + ownBytes, 0),
    gaveUpAtMs,
    damagedAtMs: points.findLast(({ damage }) => damage !== undefined)?.atMs,
  };
}
