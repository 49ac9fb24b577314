// What the standbys and the restores of volumes need to know of a deployment.
import type { DeploymentPoint, Stack, View, VolumeMove } from "@waggle/swarm-state";
import { findStack } from "./stack-members.ts";

/** A point that a deployment in progress has asked for. */
export interface WantedPoint extends DeploymentPoint {
  readonly name: string;
}

/** The name of the point that is taken before this revision. */
export function pointNameOf(revision: number): string {
  return `before-revision-${revision}`;
}

/** It lasts until the deployment has ended, because only then do the services themselves ask for points. */
export function wantedPointOf({ deployment }: Stack): WantedPoint | undefined {
  const { state, point, number } = deployment;
  return state === "deploying" ? point && { ...point, name: pointNameOf(number) } : undefined;
}

/** The latest point that a deployment wants of one of these volumes. */
export function wantedPointFor(view: View, names: readonly string[]): WantedPoint | undefined {
  return [...view.list("stack")]
    .flatMap((stack) => wantedPointOf(stack) ?? [])
    .filter(({ volumes }) => volumes.some((name) => names.includes(name)))
    .sort((a, b) => b.askedAtMs - a.askedAtMs)[0];
}

/** Whether a restore may replace its volumes. One of a rollback must wait until that has stopped the newer services. */
export function clearanceOf(view: View, { restore, groupId }: VolumeMove): "go" | "wait" | "ended" {
  if (restore?.stack === undefined) return "go";
  const stack = findStack(view, restore.stack);
  const { state, data } = stack?.deployment ?? {};
  if (state !== "deploying" || stack?.isRemoving === true || data?.moveId !== groupId)
    return "ended";
  return data?.phase === "swapping" ? "go" : "wait";
}
