import type { JobRun, View } from "@waggle/swarm-state";
import { isScaledToZero, openRunOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { flag, jobRunSchema, record } from "@waggle/swarm-state/schema";
import { requireOwner } from "../../rules/ownership.ts";
import { createTimeSlicer } from "../../clock.ts";
import { precondition } from "../../errors.ts";
import { byAge } from "../../planner/replicas.ts";
import { requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { settleRun } from "./advance.ts";
import type { JobReads, JobView, JobWrites, RunView } from "./api.ts";
import { LISTED_RUN_TASKS_MAX } from "./limits.ts";
import {
  isScheduledJob,
  nextRun,
  type ScheduledJob,
  scheduledJobs,
  SKIP_REASONS,
  startRun,
} from "../../rules/schedules/runs.ts";
import type { ReadMethods, WriteMethods } from "../../control/method.ts";

export const jobReads: ReadMethods<JobReads> = {
  listJobs: async (view, _none, { store, clock }) => {
    const views: JobView[] = [];
    const slicer = clock && createTimeSlicer(clock);
    for (const service of scheduledJobs(view)) {
      await slicer?.pause();
      views.push(jobView(store.view(), service));
    }
    slicer?.stop();
    return views.sort((a, b) => (a.name < b.name ? -1 : 1));
  },
  listRuns: (view, id) => {
    const { runs, skipped } = requireJob(view, id).schedule;
    const views: RunView[] = [
      ...runs.map((run) => runView(view, id, run)),
      ...skipped.map((run) => ({ run, message: SKIP_REASONS[run.reason], taskIds: [] })),
    ];
    return views.sort((a, b) => positionOf(a) - positionOf(b)).reverse();
  },
};

export const jobWrites: WriteMethods<JobWrites> = {
  runJob: {
    request: record<Parameters<JobWrites["runJob"]>[0]>({ id: requestId, replace: flag }),
    answer: jobRunSchema,
    run: ({ store, systemClock, caller }, { id, replace }) =>
      store.update((tx) => {
        requireOwner(caller, "run service", requireObject(tx, "service", id).spec);
        const at = { nowMs: tx.nowMs, systemMs: systemClock?.now() ?? tx.nowMs };
        const job = settleRun(tx, requireJob(tx, id), at);
        const { name } = job.spec;
        const open = openRunOf(job);
        if (open !== undefined && !replace) {
          throw precondition(
            `run ${open.iteration} of ${name} has not ended. Nothing was started. Wait for it, or add --replace.`,
          );
        }
        if (isScaledToZero(job)) {
          throw precondition(`${name} is scaled to 0. Nothing was started. Scale it up first.`);
        }
        tx.update(startRun(job, at));
        return nextRun(job, at);
      }),
  },
};

function requireJob(view: View, id: string): ScheduledJob {
  const service = requireObject(view, "service", id);
  if (isScheduledJob(service)) return service;
  const { name } = service.spec;
  const advice = service.jobStatus && ` To run it again: docker service update --force ${name}`;
  throw precondition(`service ${name} has no schedule.${advice ?? ""}`);
}

function jobView(view: View, job: ScheduledJob): JobView {
  const { spec, next, problem, runs, lastSuccessAtMs } = job.schedule;
  const last = runs.at(-1);
  return {
    id: job.id,
    name: job.spec.name,
    stack: job.spec.labels[STACK_LABEL],
    spec,
    nextAtMs: problem === undefined && !isScaledToZero(job) ? next?.atMs : undefined,
    lastRun: last && runView(view, job.id, last),
    lastSuccessAtMs,
  };
}

function runView(view: View, serviceId: string, run: JobRun): RunView {
  const tasks = [...view.tasksOfService(serviceId)]
    .filter(({ jobIteration }) => jobIteration === run.iteration)
    .sort(byAge);
  const taskIds = tasks.slice(0, LISTED_RUN_TASKS_MAX).map(({ id }) => id);
  return { run, message: run.message, taskIds };
}

/** The sort position of a run. Skipped occurrences follow the run that started before them. */
function positionOf({ run }: RunView): number {
  return "reason" in run ? run.afterIteration + 0.5 : run.iteration;
}
