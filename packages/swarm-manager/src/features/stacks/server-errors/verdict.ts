// How long a deployment accepts server errors at a route that worked before, and whom it blames.
import type { ServiceSpec, Task } from "@waggle/swarm-state";
import { startsWithServerErrors, taskReasonOf } from "@waggle/swarm-state/internal";
import { changesImageOnData, writableSourcesOf } from "../data/shared-data.ts";
import { SERVER_ERROR_MS_MAX, UNAVAILABLE_MS_MAX } from "../limits.ts";
import type { Rollout } from "../rollout.ts";

/** The new tasks of the service that get no traffic because of their server errors. */
function heldTasksOf(rollout: Rollout, name: string): Task[] {
  return rollout.taskSummary(name)?.starting.filter(startsWithServerErrors) ?? [];
}

/** Whether a route of the service has a server error in this deployment. */
export function hasServerErrors(rollout: Rollout, name: string): boolean {
  return (
    rollout.progress.get(name)?.serverError !== undefined || heldTasksOf(rollout, name).length > 0
  );
}

/**
 * When the deployment fails if the errors of the service last. They may come from another service
 * that is being replaced, so the time begins when the others are ready.
 */
export function serverErrorsEndAtMs(
  rollout: Rollout,
  { timeoutMs, graceUntilMs }: { readonly timeoutMs: number; readonly graceUntilMs: number },
  error: { readonly name: string; readonly sinceMs: number; readonly isUnavailable: boolean },
): number {
  let { sinceMs } = error;
  for (const { name, state, sinceMs: stateAtMs } of rollout.progress.values()) {
    if (state === "updating" && !hasServerErrors(rollout, name)) return Infinity;
    if (state !== "failed") sinceMs = Math.max(sinceMs, stateAtMs);
  }
  const unavailableMs = mayConvertData(rollout, error.name) ? Infinity : UNAVAILABLE_MS_MAX;
  const limitMs = Math.min(timeoutMs, error.isUnavailable ? unavailableMs : SERVER_ERROR_MS_MAX);
  return Math.max(graceUntilMs, sinceMs + limitMs);
}

/** When the start periods of all services with new tasks have ended. */
export function startPeriodsEndAtMs({ progress, services }: Rollout, except?: string): number {
  const ends = progress.values().map(({ name, sinceMs, hasNewTasks }) => {
    const { startPeriodMs = 0 } = services.get(name)?.spec.task.container.healthCheck ?? {};
    return hasNewTasks === true && name !== except ? sinceMs + startPeriodMs : 0;
  });
  return Math.max(0, ...ends);
}

/** A new version may show a maintenance page meanwhile, and the old one may not read the result. */
function mayConvertData(rollout: Rollout, name: string): boolean {
  const before = rollout.goodSpecOf(name);
  const spec = rollout.services.get(name)?.spec;
  return (
    before !== undefined && spec !== undefined && changesImageOnData(rollout.view, before, spec)
  );
}

/**
 * Whether the server errors of a route count against the new image of the service. That is true of
 * the route's own service, and of one whose data that service mounts too, as nginx does for PHP.
 * Any other service with data may be a database.
 */
export function isBlamedForErrors(rollout: Rollout, name: string): boolean {
  const spec = rollout.services.get(name)?.spec;
  if (spec === undefined) return false;
  const written = writableSourcesOf(spec);
  if (isBroken(rollout, name)) return true;
  return (
    written.length > 0 &&
    rollout.content.services.some(
      ({ spec: routed }) => mountsAll(routed, written) && isBroken(rollout, routed.name),
    )
  );
}

/** A service that is only unavailable may still be starting, until its time is over. */
function isBroken(rollout: Rollout, name: string): boolean {
  if (rollout.progress.get(name)?.state === "failed") return hasServerErrors(rollout, name);
  return heldTasksOf(rollout, name).some(
    ({ status }) => taskReasonOf(status) === "server-error-start",
  );
}

function mountsAll({ task }: ServiceSpec, sources: readonly string[]): boolean {
  const { mounts = [] } = task.container;
  return sources.every((wanted) => mounts.some(({ source }) => source === wanted));
}
