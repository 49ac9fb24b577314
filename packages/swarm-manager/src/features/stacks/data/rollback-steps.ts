// A rollback with data: the volumes are staged, the newer services stop, and the volumes are
// swapped. Only then are the earlier services written. So neither revision ever runs on the data of
// the other.
import {
  type DeploymentData,
  type Transaction,
  type View,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { operationOf } from "@waggle/swarm-state/internal";
import { runsOf } from "../../../rules/revision-runs.ts";
import { requireStack } from "../../../rules/stack-members.ts";
import { beginRestore, restorationOf } from "../../volumes/restore/begin.ts";
import type { WriteContext } from "../write-service.ts";
import { runsAnyTask, stopWriters } from "./abandoned-writers.ts";
import { type RollbackData, timeOf } from "./rollback-data.ts";

/** Begins to restore the volumes, all in one move. @throws ControlError */
export function beginRestoringData(
  tx: Transaction,
  stack: string,
  { points }: RollbackData,
  newId: () => string,
): DeploymentData {
  const restorations = points.map(({ volume, entry }) => ({
    ...restorationOf(entry, volume, volume),
    stack,
  }));
  const moveId = newId();
  beginRestore(tx, restorations, { groupId: moveId, newId });
  const running = runsOf(requireStack(tx, stack)).at(-1);
  return {
    moveId,
    points: points.map(({ volume, entry }) => ({ volume, atMs: timeOf(entry) })),
    phase: "staging",
    replaces: running?.number,
  };
}

/**
 * Advances a data rollback by one step, and returns its new state, or an error message if it has
 * failed.
 */
export function advanceData(
  context: WriteContext,
  data: DeploymentData,
  beganAtMs: number,
): DeploymentData | string {
  const { rollout } = context;
  const { view } = rollout;
  const volumes = data.points.flatMap(({ volume }) => volumeNamed(view, volume) ?? []);
  const moving = volumes.filter(({ move }) => move?.groupId === data.moveId);
  if (moving.length === 0) return failureOf(volumes, data, beganAtMs) ?? { ...data, phase: "done" };
  const areStaged = moving.every(({ move }) => move?.isEarly !== true);
  if (data.phase === "staging" && areStaged) {
    const pointAtMs = Math.min(...data.points.map(({ atMs }) => atMs));
    return { ...data, phase: "stopping", stopped: stopWriters(context, pointAtMs) };
  }
  const haveStopped = (data.stopped ?? []).every((id) => !runsAnyTask(view, id));
  return data.phase === "stopping" && haveStopped ? { ...data, phase: "swapping" } : data;
}

/** What the services of the rollback wait for. */
export function dataProgressText(view: View, { points, phase }: DeploymentData): string {
  const names = points.map(({ volume }) => volume);
  const problem = names.map((name) => volumeNamed(view, name)?.move?.problem).find(Boolean);
  const step = phase === "staging" ? "are ready" : "are in place";
  return `waits until the earlier data of ${names.join(", ")} ${step}${problem ? ` (last attempt: ${problem.message})` : ""}`;
}

function failureOf(
  volumes: readonly Volume[],
  { phase }: DeploymentData,
  beganAtMs: number,
): string | undefined {
  const failed = volumes.find(
    (volume) => volume.failure !== undefined || volume.sinceMs < beganAtMs || hasFailedOver(volume),
  );
  if (failed === undefined) return undefined;
  const cause = hasFailedOver(failed) ? "its node was lost" : "that was cancelled";
  const services =
    phase === "staging"
      ? "No service was changed"
      : "The services that it has stopped start again with the next revision";
  return `volume ${failed.name} was not restored: ${failed.failure ?? cause}. ${services}`;
}

/** The arrival of restored data would have deleted the record of an earlier failover. */
function hasFailedOver(volume: Volume): boolean {
  return operationOf(volume)?.type === "failover" || volume.standby?.lastFailover !== undefined;
}
