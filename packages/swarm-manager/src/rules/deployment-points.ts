// What the standbys and the restores of volumes need to know of a deployment.
import type { DeploymentPoint, Stack, View, VolumeRestore } from "@waggle/swarm-state";
import { findStack } from "./stack-members.ts";

/** A recovery point that a deployment in progress has asked for. */
export interface WantedPoint extends DeploymentPoint {
  readonly stackId: string;
  readonly name: string;
}

/** The name of the point that is taken before this revision. */
export function pointNameOf(revision: number): string {
  return `before-revision-${revision}`;
}

/**
 * The recovery point that the stack's deployment requests. The request lasts until the deployment
 * has ended, because only then do the services themselves ask for points.
 */
export function wantedPointOf({ id, deployment }: Stack): WantedPoint | undefined {
  const { state, point, number } = deployment;
  if (state !== "deploying" || point === undefined) return undefined;
  return { ...point, stackId: id, name: pointNameOf(number) };
}

/** The points that deployments want of these volumes, in the order in which they asked. */
export function wantedPointsFor(view: View, names: readonly string[]): WantedPoint[] {
  return [...view.listBy("stack", "state", "deploying")]
    .flatMap((stack) => wantedPointOf(stack) ?? [])
    .filter(({ volumes }) => volumes.some((name) => names.includes(name)))
    .sort((a, b) => a.askedAtMs - b.askedAtMs);
}

/** The first recovery point of these volumes that a deployment still waits for. */
export function awaitedPointFor(view: View, names: readonly string[]): WantedPoint | undefined {
  return wantedPointsFor(view, names).find(({ isTaken }) => isTaken !== true);
}

/**
 * Whether a restore may replace its volumes. One of a rollback must wait until that has stopped the
 * newer services.
 */
export function clearanceOf(
  view: View,
  restore: VolumeRestore,
  groupId: string,
): "go" | "wait" | "ended" {
  if (restore.stack === undefined) return "go";
  const stack = findStack(view, restore.stack);
  const { state, data } = stack?.deployment ?? {};
  if (state !== "deploying" || stack?.isRemoving === true || data?.moveId !== groupId) {
    return "ended";
  }
  return data.phase === "swapping" ? "go" : "wait";
}
