import type { Service } from "@waggle/swarm-state";
import { durationText } from "../../rules/words.ts";
import { awaitedJobs, givenUpAtMs } from "./earlier-jobs.ts";
import type { NextSteps, Step, Times } from "./next-steps.ts";
import type { Rollout } from "./rollout.ts";

/**
 * Holds back the steps that change services while an earlier job runs. At the deadline, a deployment fails. A rollback
 * first restores the other services. Neither stops the job.
 */
export function holdForJobs(rollout: Rollout, times: Times, next: NextSteps): NextSteps {
  const jobs = awaitedJobs(rollout);
  const [job] = jobs;
  const hasFailed = next.steps.some((step) => step.type === "end" && step.failure !== undefined);
  if (job === undefined || hasFailed) return next;
  const lateAtMs = Math.max(
    waitsSinceMs(rollout, job, times) + times.timeoutMs,
    times.graceUntilMs,
  );
  if (times.nowMs < lateAtMs) {
    const steps = next.steps.filter(({ type }) => !["write", "remove", "end"].includes(type));
    const lostAtMs = jobs.flatMap((each) => (each.schedule ? [] : givenUpAtMs(rollout, each)));
    return { steps, wakeAtMs: Math.min(lateAtMs, next.wakeAtMs, ...lostAtMs) };
  }
  const steps = next.steps.filter((step) => step.type !== "end" && !stopsOneOf(jobs, step));
  if (rollout.isRollback && (steps.length > 0 || next.steps.length === 0))
    return { ...next, steps };
  const message = `it is still running after ${durationText(times.timeoutMs)}, and was not stopped. Try again when it has ended, or stop it with --force`;
  const failure = { service: job.spec.name, message };
  const isUntouched = [...rollout.progress.values()].every(({ state }) => state === "waiting");
  return { ...next, steps: [{ type: "end", failure, ...(isUntouched && { isFinal: true }) }] };
}

/** A schedule can start a run in the middle of a deployment. Further runs do not move the deadline. */
function waitsSinceMs({ progress }: Rollout, { jobStatus }: Service, { beganAtMs }: Times): number {
  const lastStepAtMs = Math.max(...Array.from(progress.values(), ({ sinceMs }) => sinceMs));
  return Math.max(beganAtMs, Math.min(jobStatus?.startedAtMs ?? 0, lastStepAtMs));
}

function stopsOneOf(jobs: readonly Service[], step: Step): boolean {
  return step.type === "remove" && jobs.some(({ id }) => id === step.service.id);
}
