// Before a deployment changes a service, the standbys of its volumes take a recovery point.
import {
  type Deployment,
  type DeploymentFailure,
  type DeploymentPoint,
  type ServiceSpec,
  type Stack,
  type StackService,
  type View,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { runsImmediately } from "../../../control/methods/service.ts";
import { volumesOf } from "../../../planner/volumes/consumers.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { standbySettingsOf } from "../../../rules/standby.ts";
import { durationText } from "../../../rules/format.ts";
import { isReplaced } from "../earlier-jobs.ts";
import {
  OPTIONAL_POINT_MS_MAX,
  OPTIONAL_POINT_PROBLEM_MS_MAX,
  POINT_PROBLEM_MS_MAX,
} from "../limits.ts";
import type { Rollout } from "../rollout.ts";
import type { DeploymentTimes } from "../service-health.ts";
import { changesImageOnData } from "./shared-data.ts";

/**
 * The recovery point that the deployment takes, if any volume keeps recovery points. It is required
 * if the deployment runs a job, or changes the image of a service with data. `running` is the
 * deployment that this one replaces.
 */
export function neededPoint(
  rollout: Rollout,
  running: Deployment | undefined,
  nowMs: number,
): DeploymentPoint | undefined {
  const { view, content, isRollback, isForced } = rollout;
  const live = deployedServices(view, rollout.name).map(({ spec }) => spec);
  // The labels of this revision count too, so that `keep` can come with the migration that needs
  // it.
  const point = pointOf(view, [...content.services.map(({ spec }) => spec), ...live], nowMs);
  if (point === undefined) return undefined;
  if (!isRollback && content.services.some((each) => mayChangeData(rollout, each))) return point;
  // A forced deployment, or the rollback of an unsuccessful one, must not wait for an optional
  // recovery point.
  const isUrgent = isForced || (isRollback && running?.state !== "deployed");
  if (isUrgent) return undefined;
  const optional = pointOf(view, live, nowMs);
  return optional && { ...optional, isOptional: true };
}

/**
 * A recovery point that covers these services' volumes, as far as they contain data and keep
 * recovery points.
 */
function pointOf(
  view: View,
  specs: readonly ServiceSpec[],
  askedAtMs: number,
): DeploymentPoint | undefined {
  const owners = specs.flatMap((spec) => {
    const live = view.byName("service", spec.name);
    const names = [...new Set([live?.spec ?? spec, spec])].flatMap((each) =>
      volumesOf(view, { id: live?.id ?? "", spec: each }),
    );
    const volumes = names.flatMap((name) => volumeNamed(view, name) ?? []);
    const all = [standbySettingsOf(spec), ...volumes.map(({ standby }) => standby?.settings)];
    const settings = all.find((each) => each?.keepMs !== undefined);
    const created = volumes.filter(({ isCreated }) => isCreated).map(({ name }) => name);
    return settings === undefined || created.length === 0 ? [] : [{ settings, created }];
  });
  const [first] = owners;
  const volumes = [...new Set(owners.flatMap(({ created }) => created))].sort();
  return first && { askedAtMs, settings: first.settings, volumes };
}

function mayChangeData(rollout: Rollout, wanted: StackService): boolean {
  const { view } = rollout;
  if (runsImmediately(wanted.spec)) {
    const restarters = wanted.dependsOn
      .filter(({ restarts }) => restarts)
      .flatMap(({ service }) => rollout.services.get(service) ?? []);
    return [wanted, ...restarters].some((each) => isReplaced(rollout, each));
  }
  const current = view.byName("service", wanted.spec.name)?.spec;
  return current !== undefined && changesImageOnData(view, current, wanted.spec);
}

/** The volumes of the point that still have data. */
export function volumesOfPoint(view: View, point: DeploymentPoint): Volume[] {
  return point.volumes
    .flatMap((name) => volumeNamed(view, name) ?? [])
    .filter(({ isCreated }) => isCreated);
}

/** When the deployment gives up waiting for the point of this volume, and why. */
export function deadlineOfPoint(
  { name: stack, deployment }: Stack,
  { name, standby }: Volume,
  { timeoutMs, graceUntilMs }: Pick<DeploymentTimes, "timeoutMs" | "graceUntilMs">,
): { readonly atMs: number; readonly failure: DeploymentFailure } {
  const problem = standby?.problem?.message;
  const waitMs = problem === undefined ? timeoutMs : Math.min(timeoutMs, POINT_PROBLEM_MS_MAX);
  const cause = problem ?? "Its copy has not ended yet.";
  const message = `no point in time of volume ${name} was taken within ${durationText(waitMs)}, so no service was changed. ${cause} To deploy without a point, add --no-point`;
  const atMs = Math.max((deployment.point?.askedAtMs ?? 0) + waitMs, graceUntilMs);
  return { atMs, failure: { service: standby?.askedBy ?? stack, message } };
}

/**
 * When the deployment continues without its optional point. A lasting problem of a standby does not
 * delay it.
 */
export function deadlineOfOptionalPoint(view: View, point: DeploymentPoint): number {
  const problems = volumesOfPoint(view, point).flatMap(({ standby }) => standby?.problem ?? []);
  return Math.min(
    point.askedAtMs + OPTIONAL_POINT_MS_MAX,
    ...problems.map(({ sinceMs }) => sinceMs + OPTIONAL_POINT_PROBLEM_MS_MAX),
  );
}
