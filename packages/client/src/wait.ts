import type { Connection } from "./connection.ts";
import { ClientError } from "./errors.ts";
import { commonCalls } from "./objects.ts";
import type { CallOptions } from "./options.ts";
import { findProblem, type ServiceProblem } from "./service-problem.ts";
import type { ServiceJson, TaskJson } from "./types/objects.ts";
import { waitFor } from "./wait-for.ts";

/** The docker command line polls too. */
const POLL_MS = 200;
const STABLE_MS = 2_000;
const TIMEOUT_MS = 300_000;
/** The minimum timeout of a request, even if the overall deadline is closer. */
const REQUEST_MS_MIN = 1_000;
/**
 * States of tasks that a node works on. Those in state `ready` wait, for example for their restart
 * delay.
 */
const ACTIVE = ["assigned", "accepted", "preparing", "starting", "running"];

/** Options for waiting for a service. The end of the wait does not affect the service. */
export interface WaitOptions {
  readonly signal?: AbortSignal | undefined;
  /** The timeout for the whole wait; may be `Infinity`. Default: 300,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * How long a result must last. This notices tasks that crash immediately, and gives the managers
   * time to begin an update. Default: 2,000.
   */
  readonly stableMs?: number | undefined;
  /** Whether a completed rollback is the expected result. */
  readonly isRollback?: boolean | undefined;
  /** Receives each new state, such as `1 of 3 tasks running: no suitable node`. */
  readonly onProgress?: ((line: string) => void) | undefined;
}

interface Progress {
  readonly line: string;
  /** The tasks that run, or those of a job that have completed. */
  readonly done: TaskJson[];
  readonly isConverged: boolean;
  /** An update or a job is running. */
  readonly isBusy: boolean;
}

interface Observation {
  readonly service: ServiceJson;
  readonly line: string;
  readonly outcome: "waiting" | "converged" | "complete" | "stuck";
  readonly tasks: TaskJson[];
  readonly problem?: ServiceProblem | undefined;
}

export function waitForService(
  http: Connection,
  name: string,
  options: WaitOptions = {},
): Promise<TaskJson[]> {
  const { signal, timeoutMs = TIMEOUT_MS, stableMs = STABLE_MS } = options;
  const { clock } = http;
  const begin = clock.now();
  let last: Observation | undefined;
  let outcomeSince = begin;
  return waitFor({ clock, pollMs: POLL_MS, signal }, async () => {
    const waitedMs = clock.now() - begin;
    const leftMs = Math.max(Math.round(timeoutMs - waitedMs), REQUEST_MS_MIN);
    const call = { signal, timeoutMs: Math.min(leftMs, http.timeoutMs) };
    const seen = await observe(http, last?.service.ID ?? name, waitedMs, call);
    const now = clock.now();
    if (seen.line !== last?.line) options.onProgress?.(seen.line);
    if (seen.outcome !== last?.outcome) outcomeSince = now;
    last = seen;
    const status = seen.service.UpdateStatus;
    if (status?.State.endsWith("paused") === true) throw new ClientError("paused", status.Message);
    if (seen.outcome !== "waiting" && now - outcomeSince >= stableMs) {
      return resultOf(seen, options);
    }
    if (now - begin < timeoutMs) return undefined;
    const message = `${name} is not ready after ${timeoutMs / 1_000} s: ${seen.line}. The swarm keeps trying.`;
    throw new ClientError("timeout", message);
  });
}

function resultOf(
  { service, outcome, problem, tasks }: Observation,
  { isRollback }: WaitOptions,
): TaskJson[] {
  if (outcome === "stuck") {
    const message = `tasks of the service do not run, and will not without a change: ${problem?.reason ?? ""}. The service exists.`;
    throw new ClientError("stuck", message);
  }
  if (service.UpdateStatus?.State === "rollback_completed" && isRollback !== true) {
    throw new ClientError(
      "rolled-back",
      "the new tasks failed, so the service was rolled back to its previous spec.",
    );
  }
  return tasks;
}

async function observe(
  http: Connection,
  name: string,
  waitedMs: number,
  call: CallOptions,
): Promise<Observation> {
  const service = await commonCalls<ServiceJson>(http, "/services").inspect(name, call);
  const tasksOf = (filters = {}): Promise<TaskJson[]> =>
    commonCalls<TaskJson>(http, "/tasks").list({
      ...call,
      filters: { service: service.ID, ...filters },
    });
  const isJob = service.JobStatus !== undefined;
  // Only a scheduled job has this state. It has no tasks to wait for.
  if (isJob && service.UpdateStatus?.State === "completed") {
    return { service, line: service.UpdateStatus.Message, outcome: "converged", tasks: [] };
  }
  const { line, done, isConverged, isBusy } = (isJob ? jobProgress : serviceProgress)(
    service,
    await tasksOf(),
  );
  if (isConverged) return { service, line, outcome: "converged", tasks: done };
  const current = await tasksOf({ "_up-to-date": "true" });
  const found = findProblem(current, waitedMs);
  // In a job, a completed task is normal: the remaining tasks will follow.
  const problem = isJob && found?.isComplete === true ? undefined : found;
  return {
    service,
    problem,
    line: problem === undefined ? line : `${line}: ${problem.reason}`,
    // Never report `stuck` while busy: an update's own settings decide when it has failed, and a
    // job's tasks may wait for each other.
    outcome: isBusy ? "waiting" : outcomeOf(problem),
    tasks: current.filter(({ Status }) => ["running", "complete"].includes(Status.State)),
  };
}

function outcomeOf(problem: ServiceProblem | undefined): Observation["outcome"] {
  if (problem?.isStuck === true) return "stuck";
  return problem?.isComplete === true ? "complete" : "waiting";
}

function serviceProgress(service: ServiceJson, tasks: readonly TaskJson[]): Progress {
  const state = service.UpdateStatus?.State;
  const isBusy = state === "updating" || state === "rollback_started";
  const live = tasks.filter((task) => task.DesiredState === "running");
  // A global service has one task on each suitable node.
  const wanted = service.Spec.Mode.Replicated?.Replicas ?? live.length;
  const done = live.filter((task) => task.Status.State === "running");
  const activity = state === "updating" ? " (updating)" : " (rolling back)";
  return {
    line: `${done.length} of ${wanted} tasks running${isBusy ? activity : ""}`,
    done,
    isConverged: done.length === wanted && live.length === wanted && !isBusy,
    isBusy,
  };
}

/** Only tasks of the current run count. */
function jobProgress(
  { Spec: { Mode: mode }, JobStatus: status }: ServiceJson,
  tasks: readonly TaskJson[],
): Progress {
  const current = tasks.filter(
    ({ JobIteration: run }) => run?.Index === status?.JobIteration.Index,
  );
  const done = current.filter((task) => task.Status.State === "complete");
  // A global job has one task on each suitable node.
  const total =
    mode.ReplicatedJob?.TotalCompletions ?? new Set(current.map((task) => task.NodeID)).size;
  return {
    line: `${done.length} of ${total} tasks completed`,
    done,
    isConverged: done.length >= total,
    isBusy: current.some((task) => ACTIVE.includes(task.Status.State)),
  };
}
