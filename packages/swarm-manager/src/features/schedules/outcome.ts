import type { Task, View } from "@waggle/swarm-state";
import { isScaledToZero, jobKey } from "@waggle/swarm-state/internal";
import { modeOf } from "../../planner/modes/mode-of.ts";
import { groupReplicas, isInCurrentRun, isPresent, isResult } from "../../planner/replicas.ts";
import { endedByItself } from "../../planner/restart-policy.ts";
import { type RunEnd, type ScheduledJob, timeLimitOf } from "../../rules/schedules/runs.ts";
import { durationText, errorText, namedNode, namedTask, stopText } from "../../rules/format.ts";

/** The outcome of the job's current run, or `undefined` if it is still running. */
export function outcomeOf(view: View, job: ScheduledJob, nowMs: number): RunEnd | undefined {
  if (isScaledToZero(job)) return { state: "failed", message: "the job was scaled to 0" };
  const end = outcomeFromTasks(view, job);
  if (end !== undefined || nowMs < timeLimitOf(job)) return end;
  const limit = durationText(job.schedule.spec.timeoutMs ?? 0);
  const [task] = view.listBy("task", "job", keyOfRun(job));
  const unplaced = task?.status.state === "pending" ? task.status.error : "";
  const message = `it reached its time limit of ${limit}${unplaced && `: ${unplaced}`}`;
  return { state: "timed-out", message, failedTaskId: task?.id };
}

function keyOfRun({ id, jobStatus }: ScheduledJob): string {
  return jobKey(id, jobStatus?.iteration ?? 0);
}

function outcomeFromTasks(view: View, job: ScheduledJob): RunEnd | undefined {
  if (view.countBy("task", "job", keyOfRun(job)) > 0) return undefined;
  const tasks = [...view.tasksOfService(job.id)].filter((task) => isInCurrentRun(job, task));
  const replicas = groupReplicas(job, tasks);
  const decisions = modeOf(job).decideAll(view, job, replicas);
  if (decisions.some(([replica, decision]) => decision === "run" && !isPresent(replica))) {
    return undefined;
  }
  if (replicas.length === 0) return { state: "failed", message: "no node can run it" };
  const unfinished = replicas.find((replica) => !replica.tasks.some((task) => isResult(job, task)));
  const last = unfinished?.tasks.at(-1);
  if (last === undefined) return { state: "succeeded", message: "" };
  const exitCode = endedByItself(last) ? last.status.container?.exitCode : undefined;
  const message = `task ${namedTask(view, last).name} ${describeTaskEnd(view, last)}`;
  return { state: "failed", message, failedTaskId: last.id, exitCode };
}

function describeTaskEnd(view: View, task: Task): string {
  const { status, stopCause, nodeId } = task;
  const node = namedNode(view, nodeId).name;
  if (status.state === "rejected") return `could not start on ${node}: ${errorText(task)}`;
  if (status.state === "failed") return `failed on ${node}: ${errorText(task)}`;
  return stopCause === undefined
    ? `was stopped on ${node}`
    : `was given up because ${stopText(view, stopCause, nodeId)}`;
}
