import type { JobRun, Service, ServiceSpec, Transaction } from "@waggle/swarm-state";
import { jobKey, openRunOf } from "@waggle/swarm-state/internal";
import { parseSchedule } from "./labels.ts";

type JobFields = Pick<Service, "jobStatus" | "schedule">;

/** The run and the schedule of a new job. With a schedule, run 0 has no tasks. */
export function newJobFields({ nowMs }: Transaction, service: ServiceSpec): JobFields {
  const spec = parseSchedule(service);
  return {
    jobStatus: { iteration: 0, startedAtMs: nowMs },
    schedule: spec && { spec, handled: [], runs: [], skipped: [] },
  };
}

/**
 * The run and the schedule of a job that gets the spec `service`. Without a schedule, new tasks
 * mean a new run. With one, no run starts or ends. A job that loses its schedule runs now, as any
 * other new job.
 */
export function changedJobFields(
  tx: Transaction,
  job: Service,
  service: ServiceSpec,
  sameTasks: boolean,
): JobFields {
  const { jobStatus, schedule } = job;
  if (jobStatus === undefined) return {};
  const spec = parseSchedule(service);
  if (spec === undefined) {
    const continues = sameTasks && (schedule === undefined || openRunOf(job) !== undefined);
    const next = { iteration: jobStatus.iteration + 1, startedAtMs: tx.nowMs };
    return { jobStatus: continues ? jobStatus : next, schedule: undefined };
  }
  if (schedule === undefined) {
    const isRunning = tx.countBy("task", "job", jobKey(job.id, jobStatus.iteration)) > 0;
    const runs: JobRun[] = isRunning ? [{ ...jobStatus, state: "running", message: "" }] : [];
    return { jobStatus, schedule: { spec, handled: [], runs, skipped: [] } };
  }
  const sameTimes = spec.cron === schedule.spec.cron && spec.timeZone === schedule.spec.timeZone;
  const reset = sameTimes ? {} : { next: undefined, problem: undefined };
  return { jobStatus, schedule: { ...schedule, spec, ...reset } };
}
