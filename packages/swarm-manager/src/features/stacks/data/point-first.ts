// Before a deployment can ruin data, the standbys of its volumes take a point in time.
import { volumeNamed } from "@waggle/swarm-state";
import type {
  DeploymentFailure,
  DeploymentPoint,
  Stack,
  StackService,
  View,
  Volume,
} from "@waggle/swarm-state";
import { POINTS_SINCE, understoodVersion } from "@waggle/swarm-state/internal";
import { runsAtOnce } from "../../../control/methods/service.ts";
import { volumesOf } from "../../../planner/volumes/users.ts";
import { standbySettingsOf } from "../../../rules/standby.ts";
import { durationText } from "../../../rules/words.ts";
import { hasPoint } from "../../volumes/standby/points.ts";
import { isReplaced } from "../earlier-jobs.ts";
import { POINT_PROBLEM_MS_MAX } from "../limits.ts";
import type { Rollout } from "../rollout.ts";
import type { Times } from "../verdict.ts";
import { changesImageOnData } from "./shared-data.ts";

/** The point that the deployment needs: if it runs a job, or changes the image of a service with data, and volumes keep points. */
export function neededPoint(rollout: Rollout, nowMs: number): DeploymentPoint | undefined {
  const { view, content, isRollback } = rollout;
  if (isRollback || understoodVersion(view) < POINTS_SINCE) return undefined;
  const owners = content.services.flatMap(({ spec }) => {
    const live = view.byName("service", spec.name);
    const names = [live?.spec ?? spec, spec].flatMap((each) =>
      volumesOf(view, { id: live?.id ?? "", spec: each }),
    );
    const volumes = names.flatMap((name) => volumeNamed(view, name) ?? []);
    // The labels of this revision count too, so that `keep` can come with the migration that needs it.
    const all = [standbySettingsOf(spec), ...volumes.map(({ standby }) => standby?.settings)];
    const settings = all.find((each) => each?.keepMs !== undefined);
    const created = volumes.filter(({ isCreated }) => isCreated).map(({ name }) => name);
    return settings === undefined || created.length === 0 ? [] : [{ settings, created }];
  });
  const [first] = owners;
  if (first === undefined || !content.services.some((each) => mayChangeData(rollout, each)))
    return undefined;
  const volumes = [...new Set(owners.flatMap(({ created }) => created))].sort();
  return { askedAtMs: nowMs, settings: first.settings, volumes };
}

function mayChangeData(rollout: Rollout, wanted: StackService): boolean {
  const { view } = rollout;
  if (runsAtOnce(wanted.spec)) {
    const restarters = wanted.dependsOn
      .filter(({ restarts }) => restarts)
      .flatMap(({ service }) => rollout.services.get(service) ?? []);
    return [wanted, ...restarters].some((each) => isReplaced(rollout, each));
  }
  const present = view.byName("service", wanted.spec.name)?.spec;
  return present !== undefined && changesImageOnData(view, present, wanted.spec);
}

/** The volumes of which the point is not taken yet. */
export function volumesWithoutPoint(view: View, point: DeploymentPoint): Volume[] {
  return point.volumes
    .flatMap((name) => volumeNamed(view, name) ?? [])
    .filter((volume) => volume.isCreated && !hasPoint(volume, point));
}

/** When the deployment gives up waiting for the point of this volume, and why. */
export function deadlineOfPoint(
  { name: stack, deployment }: Stack,
  { name, standby }: Volume,
  { timeoutMs, graceUntilMs }: Pick<Times, "timeoutMs" | "graceUntilMs">,
): { readonly atMs: number; readonly failure: DeploymentFailure } {
  const problem = standby?.problem?.message;
  const waitMs = problem === undefined ? timeoutMs : Math.min(timeoutMs, POINT_PROBLEM_MS_MAX);
  const cause = problem ?? "Its copy has not ended yet.";
  const message = `no point in time of volume ${name} was taken within ${durationText(waitMs)}, so no service was changed. ${cause} To deploy without a point, add --no-point`;
  const atMs = Math.max((deployment.point?.askedAtMs ?? 0) + waitMs, graceUntilMs);
  return { atMs, failure: { service: standby?.askedBy ?? stack, message } };
}
