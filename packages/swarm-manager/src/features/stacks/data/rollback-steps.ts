// A rollback with data: the volumes get their stages, the newer services stop, and the volumes are swapped. Only then are the
// earlier services written. So neither revision ever runs on the data of the other.
import { volumeNamed } from "@waggle/swarm-state";
import type { DeploymentData, Service, Transaction, View, Volume } from "@waggle/swarm-state";
import { isJob, runsAtOnce } from "../../../control/methods/service.ts";
import { mayStillRun } from "../../../planner/task-facts.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { beginRestore, restorationOf } from "../../volumes/restore/begin.ts";
import { isReplaced } from "../earlier-jobs.ts";
import type { Rollout } from "../rollout.ts";
import { update, type Writing } from "../write-service.ts";
import type { RollbackData } from "./rollback-points.ts";

/** Begins to restore the volumes, all in one move. @throws ControlError */
export function beginRestoringData(
  tx: Transaction,
  stack: string,
  { points }: RollbackData,
  newId: () => string,
): DeploymentData {
  const restorations = points.map((point) => {
    const { restore, ...rest } = restorationOf(point, point.volume, point.volume);
    return { ...rest, restore: { ...restore, stack } };
  });
  const moveId = newId();
  beginRestore(tx, restorations, { groupId: moveId, newId });
  return {
    moveId,
    points: points.map(({ volume, atMs = 0 }) => ({ volume, atMs })),
    phase: "staging",
  };
}

/** The data of the rollback after its next step. A text says why it has failed. */
export function advanceData(
  writing: Writing,
  data: DeploymentData,
  beganAtMs: number,
): DeploymentData | string {
  const { rollout } = writing;
  const { view } = rollout;
  const volumes = data.points.flatMap(({ volume }) => volumeNamed(view, volume) ?? []);
  const moving = volumes.filter(({ move }) => move?.groupId === data.moveId);
  if (moving.length === 0) return failureOf(volumes, data, beganAtMs) ?? { ...data, phase: "done" };
  const areStaged = moving.every(({ move }) => move?.isEarly !== true);
  if (data.phase === "staging" && areStaged)
    return { ...data, phase: "stopping", stopped: stopNewer(writing, data) };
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
    ({ failure, sinceMs }) => failure !== undefined || sinceMs < beganAtMs,
  );
  if (failed === undefined) return undefined;
  const services =
    phase === "staging"
      ? "No service was changed"
      : "The services that differ are stopped. Roll back again, or deploy";
  return `volume ${failed.name} was not restored: ${failed.failure ?? "that was cancelled"}. ${services}`;
}

/**
 * Stops the services that the rollback changes, and returns their ids. It removes the jobs that have run since the point,
 * because the data no longer have their effect. So the next deployment runs them again.
 */
function stopNewer(writing: Writing, { points }: DeploymentData): string[] {
  const { tx, rollout } = writing;
  const pointAtMs = Math.min(...points.map(({ atMs }) => atMs));
  const newer = deployedServices(tx, rollout.name).filter((service) => {
    if (runsAtOnce(service.spec)) return (service.jobStatus?.startedAtMs ?? Infinity) >= pointAtMs;
    return !isJob(service.spec) && isReplaced(rollout, service);
  });
  for (const service of newer) {
    const { spec } = service;
    if (spec.mode.type !== "replicated" || runsAtOnce(spec)) remove(tx, rollout, service);
    else update(writing, service, { spec: { ...spec, mode: { ...spec.mode, replicas: 0 } } });
  }
  return newer.map(({ id }) => id);
}

function remove(tx: Transaction, { progress }: Rollout, { id, spec }: Service): void {
  tx.delete("service", id);
  const entry = progress.get(spec.name);
  if (entry !== undefined) progress.set(spec.name, { ...entry, serviceId: undefined });
}

function runsAnyTask(view: View, serviceId: string): boolean {
  return [...view.tasksOfService(serviceId)].some((task) => mayStillRun(view, task));
}
