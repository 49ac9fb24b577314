import type { JobRun, SkippedTimes, View } from "@waggle/swarm-state";
import { followsCompose, isScaledToZero, SCHEDULE_LABEL } from "@waggle/swarm-state/internal";
import { labelOf } from "../rules/schedules/labels.ts";
import { type ScheduledJob, SKIP_REASONS } from "../rules/schedules/runs.ts";
import { durationText, namedTask } from "../rules/format.ts";
import { howToScaleUp } from "./advice.ts";
import { info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** The last run and the next one, in two sentences. */
export function scheduleSummary(job: ScheduledJob): string {
  const { next } = job.schedule;
  const run = job.schedule.runs.at(-1);
  const last = run === undefined ? "It has not run yet." : runText(job, run);
  if (isScaledToZero(job)) return `${last} It is scaled to 0, so no run starts.`;
  return next === undefined ? last : `${last} Next run: ${timeText(job, next.atMs)}.`;
}

/** Why the last run failed, why scheduled runs were skipped since, and what delays the next run. */
export function explainSchedule(view: View, job: ScheduledJob): Finding[] {
  const { runs, skipped, next, handled, problem: obstacle } = job.schedule;
  const findings: Finding[] = [];
  if (obstacle !== undefined) {
    const text = `No run starts, because the leader cannot compute the next time: ${obstacle}`;
    const setting = followsCompose(job.spec) ? "`x-schedule`" : `the label ${SCHEDULE_LABEL}`;
    const advice = [`Change ${setting}, or update Node on the managers.`];
    findings.push(problem("schedule-blocked", text, { advice }));
  }
  const passedOver = handled.find(({ toMs }) => next && toMs > next.afterMs && toMs < next.atMs);
  if (passedOver !== undefined) {
    const text = `Times until ${timeText(job, passedOver.toMs)} are not repeated: they were handled when the leader's clock showed a later time.`;
    const advice = ["Check the clocks of the managers: `swarm-node doctor`."];
    findings.push(problem("schedule-blocked", text, { advice }));
  }
  const ended = runs.findLast(({ state }) => state !== "running");
  if (ended !== undefined && ended.state !== "succeeded") {
    findings.push(explainFailedRun(view, job, ended));
  }
  const last = skipped.at(-1);
  if (last !== undefined && last.afterIteration >= (ended?.iteration ?? 0)) {
    findings.push(skippedFinding(job, last, last.afterIteration === ended?.iteration));
  }
  return findings;
}

function runText(job: ScheduledJob, { iteration, state, startedAtMs, durationMs }: JobRun): string {
  const start = `Run ${iteration} started at ${timeText(job, startedAtMs)}`;
  if (durationMs === undefined) return `${start}, and is under way.`;
  return `${start}, and ${state.replace("-", " ")} after ${durationText(durationMs)}.`;
}

function explainFailedRun(view: View, { spec: { name } }: ScheduledJob, run: JobRun): Finding {
  const task = view.get("task", run.failedTaskId ?? "");
  return problem("run-failed", `Run ${run.iteration} did not succeed: ${run.message}.`, {
    advice: [
      `Read its output: \`swarm-node job history ${name} ${run.iteration}\`.`,
      `Run it again: \`swarm-node job run ${name}\`.`,
    ],
    related: task === undefined ? [] : [namedTask(view, task)],
  });
}

function skippedFinding(
  job: ScheduledJob,
  { reason, fromMs, toMs }: SkippedTimes,
  hasRunEnded: boolean,
): Finding {
  const [first, last] = [timeText(job, fromMs), timeText(job, toMs)];
  const times =
    fromMs === toMs ? `The run of ${first} was` : `The runs from ${first} to ${last} were`;
  const { name } = job.spec;
  const advice = {
    // A Compose file with `x-schedule` must not have these labels too.
    overlap: followsCompose(job.spec)
      ? "Limit the time of a run with `timeout` in `x-schedule`, or write `overlap: replace` there, and deploy again."
      : `Limit the time of a run with the label ${labelOf("timeout")}, or set ${labelOf("overlap")}=replace.`,
    missed: `Run it now: \`swarm-node job run ${name}\`.`,
    paused: `Let it run again: ${howToScaleUp(job.spec)}.`,
  }[reason];
  const finding = reason === "paused" || (reason === "overlap" && hasRunEnded) ? info : problem;
  return finding("run-skipped", `${times} skipped: ${SKIP_REASONS[reason]}.`, { advice: [advice] });
}

/** Formats a time, such as `2027-03-28 03:00 Europe/Berlin`. */
function timeText({ schedule }: ScheduledJob, atMs: number): string {
  const timeZone = schedule.problem === undefined ? schedule.spec.timeZone : "UTC";
  // This locale writes dates as ISO 8601 does.
  const style = { timeZone, dateStyle: "short", timeStyle: "short" } as const;
  return `${new Date(atMs).toLocaleString("sv-SE", style)} ${timeZone}`;
}
