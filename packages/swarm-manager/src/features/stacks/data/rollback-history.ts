// Finds the point in time that a data rollback restores, from the deployment history.
import type { Deployment, Stack, View } from "@waggle/swarm-state";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { pointNameOf } from "../../../rules/deployment-points.ts";
import { runsOf } from "../../../rules/revision-runs.ts";
import { contentOf, deploymentsOf } from "../../../rules/stack-members.ts";
import type { HistoryEntry } from "../../volumes/api.ts";
import { asideIdOf } from "../../volumes/history.ts";

/** The data that a deployment has saved before it replaced another. */
export interface SavedData {
  /** The name of its points, or the id of the data that it has set aside. */
  readonly name: string;
  readonly volumes: readonly string[];
  /** Whether an entry in the history of one of these volumes belongs to it. */
  readonly has: (entry: HistoryEntry) => boolean;
}

/** The time in which one deployment ran, until the next one did. */
export interface EndedRun {
  readonly deployment: Deployment;
  readonly next: Deployment;
  readonly lastMoment: SavedData | undefined;
}

export function momentSavedBy({ number, point, data }: Deployment): SavedData | undefined {
  if (data?.phase === "done") {
    const name = asideIdOf("restore", data.moveId);
    // If the node of a volume was lost, only an old copy on its new node can have this name.
    const has = ({ id, setAsideAtMs }: HistoryEntry): boolean =>
      id === name && (setAsideAtMs !== undefined || data.replaces === undefined);
    return { name, volumes: data.points.map(({ volume }) => volume), has };
  }
  if (point?.isTaken !== true) return undefined;
  const name = pointNameOf(number);
  // Failed attempts leave points of the same name. A point from before 0.18.0 has only the name.
  const has = (entry: HistoryEntry): boolean =>
    entry.name === name && (entry.moment === undefined || entry.moment === point.moment);
  return { name, volumes: point.volumes, has };
}

/** The kept deployments with the same content as this one, such as the rollbacks to it. */
export function sameCodeAs(view: View, stack: Stack, target: Deployment): Deployment[] {
  const content = contentOf(view, target);
  return deploymentsOf(stack).filter(
    (each) => each.revisionId === target.revisionId || deepEqual(contentOf(view, each), content),
  );
}

/** The runs of the target's code whose data a rollback may choose, latest first. */
export function endedRunsOf(
  stack: Stack,
  target: Deployment,
  sameCode: readonly Deployment[],
): EndedRun[] {
  const kept = new Set(deploymentsOf(stack).map(({ number }) => number));
  const isSame = ({ number }: Deployment): boolean =>
    sameCode.some((each) => each.number === number);
  const ended = runsOf(stack).flatMap((deployment, at, runs) => {
    const next = runs[at + 1];
    // The history keeps the last good deployment for longer than those that followed it.
    if (next === undefined || !isSame(deployment) || !kept.has(deployment.number + 1)) return [];
    return { deployment, next, lastMoment: momentSavedBy(next) };
  });
  return ended.reverse().filter(({ deployment, next, lastMoment }) => {
    if (deployment.number === target.number) return true;
    // The user has rejected these data for this code, such as after a failed migration.
    if (isSame(next) && next.data !== undefined) return false;
    return deployment.state === "deployed" || lastMoment !== undefined;
  });
}
