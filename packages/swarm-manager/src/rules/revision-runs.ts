// Which deployments of a stack have run on its data.
import type { Deployment, Service, ServiceProgress, Stack, View } from "@waggle/swarm-state";
import { isScheduled } from "./schedules/labels.ts";
import { contentOf, deploymentsOf } from "./stack-members.ts";

/** Whether the latest deployment has neither reached a service nor replaced data. */
export function isUntouched({ deployment: { state, data }, progress }: Stack): boolean {
  if (state === "deployed" || data?.phase === "done") return false;
  return progress.every((service) => service.state === "waiting");
}

/** The kept deployments that have run, oldest first. The last one is still running. */
export function runsOf(stack: Stack): Deployment[] {
  const earlier = stack.history.filter((each) => each.isUntouched !== true);
  return isUntouched(stack) ? earlier : [...earlier, stack.deployment];
}

/** Whether the latest deployment has run jobs, and all its jobs have succeeded. */
export function hasRunJobs(view: View, stack: Stack): boolean {
  const jobs = progressOfJobs(view, stack);
  return (
    jobs.some(({ hasNewTasks }) => hasNewTasks) && jobs.every(({ state }) => state === "ready")
  );
}

/** Whether a task of one of the latest deployment's jobs may have started before this time. */
export function hasBegunJobs(view: View, stack: Stack, beforeMs: number): boolean {
  return progressOfJobs(view, stack).some((entry) => {
    const job = view.get("service", entry.serviceId ?? "");
    if (job === undefined || entry.hasNewTasks !== true) return false;
    return [...view.tasksOfService(job.id)].some(
      ({ jobIteration, nodeId, desiredState, createdAtMs }) =>
        jobIteration === job.jobStatus?.iteration &&
        nodeId !== "" &&
        desiredState !== "ready" &&
        createdAtMs < beforeMs,
    );
  });
}

/** The number of the kept deployment in which the job's current run began. */
export function deploymentOfRun(stack: Stack, { jobStatus }: Service): number | undefined {
  const { startedAtMs = -Infinity } = jobStatus ?? {};
  return deploymentsOf(stack).findLast(({ createdAtMs }) => createdAtMs <= startedAtMs)?.number;
}

function progressOfJobs(view: View, { deployment, progress }: Stack): ServiceProgress[] {
  const jobs = contentOf(view, deployment).services.filter(
    ({ spec }) => spec.mode.type.endsWith("-job") && !isScheduled(spec),
  );
  return progress.filter(({ name }) => jobs.some(({ spec }) => spec.name === name));
}
