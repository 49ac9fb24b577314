// Compares the routes of a stack before and after a deployment. Nodes keep visitors away from new
// tasks with server errors. Only the leader notices a broken service behind an unchanged one.
import type { ServiceProgress, Stack } from "@waggle/swarm-state";
import { type PageResult, swarmStateVersion } from "@waggle/swarm-state/internal";
import { abbreviateList } from "../../../rules/format.ts";
import { isUntouched } from "../../../rules/revision-runs.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { NAMED_VALUES_MAX, WATCHED_ROUTES_MAX } from "../limits.ts";
import type { DeploymentStep, NextSteps } from "../next-steps.ts";
import type { Rollout } from "../rollout.ts";
import type { DeploymentTimes } from "../service-health.ts";
import type { PageRounds, Question } from "./page-rounds.ts";
import { isPortKey, pagesOf, serverErrorAdvice } from "./pages.ts";
import { serverErrorsEndAtMs, startPeriodsEndAtMs } from "./verdict.ts";

/** The state version that has `Deployment.workingRoutes`. */
const WORKING_ROUTES_VERSION = 21;

/** Time for the old release to respond. One that hangs must not hold up its correction. */
const OLD_PAGES_MS = 5_000;
/** Time for the new release to respond. */
const NEW_PAGES_MS = 15_000;

/** Tasks of a service that are tried for a route until one responds. */
const ASKED_TASKS_MAX = 3;

interface ServiceQuestion extends Question {
  readonly service: string;
}

/**
 * The value of `Deployment.workingRoutes`, which is determined just before the first change of a
 * service. `pending` while the tasks are being asked.
 */
export function findWorkingRoutes(
  rollout: Rollout,
  stack: Stack,
  rounds: PageRounds | undefined,
  { steps }: NextSteps,
): readonly string[] | "pending" | undefined {
  const { workingRoutes, number } = stack.deployment;
  if (workingRoutes !== undefined || rounds === undefined || rollout.isRollback) {
    return workingRoutes;
  }
  const isDue = isUntouched(stack) && steps.some(({ type }) => ["write", "remove"].includes(type));
  if (!isDue || swarmStateVersion(rollout.view) < WORKING_ROUTES_VERSION) return undefined;
  const wanted = new Set(
    rollout.content.services.flatMap(({ spec }) =>
      [...pagesOf(spec).keys()].slice(0, WATCHED_ROUTES_MAX),
    ),
  );
  const questions = questionsFor(rollout, wanted).filter(({ requests }) => requests.length > 0);
  if (questions.length === 0) return undefined;
  const round = { id: `before ${number}`, questions, timeoutMs: OLD_PAGES_MS };
  const answers = rounds.answersOf(stack.name, round);
  if (answers === undefined) return "pending";
  // A busy machine must not turn off the check of a route. But a silent port may not speak HTTP.
  const working = [...answers]
    .filter(([route, result]) => result === "works" || (result === "unknown" && !isPortKey(route)))
    .map(([route]) => route);
  return working.length === 0 ? undefined : working.sort();
}

/**
 * Holds back the end of a deployment until its working routes have no server error. If the errors
 * last, their services fail.
 */
export function holdForServerErrors(
  rollout: Rollout,
  { name, deployment }: Stack,
  { rounds, ...times }: DeploymentTimes & { readonly rounds: PageRounds | undefined },
  next: NextSteps,
): NextSteps {
  const succeeds = next.steps.some((step) => step.type === "end" && step.failure === undefined);
  if (!succeeds || rounds === undefined || !isNewRelease(rollout)) return next;
  const questions = questionsFor(rollout, new Set(deployment.workingRoutes)).filter(
    ({ service }) => rollout.progress.get(service)?.state === "ready",
  );
  if (questions.length === 0) return next;
  const round = { id: `after ${deployment.number}`, questions, timeoutMs: NEW_PAGES_MS };
  const answers = rounds.answersOf(name, round);
  if (answers === undefined) return { steps: [], wakeAtMs: Infinity };
  const steps: DeploymentStep[] = [];
  let hasErrors = false;
  for (const [service, own] of Map.groupBy(questions, (question) => question.service)) {
    const answered = own.map((each) => ({ ...each, result: answers.get(each.route) ?? "unknown" }));
    const change = judge(rollout, times, service, answered);
    const isFailing = change.serverError !== undefined;
    hasErrors ||= isFailing;
    // An error page may differ each time, so only the first one is stored.
    const wasFailing = rollout.progress.get(service)?.serverError !== undefined;
    if (change.state === "failed" || wasFailing !== isFailing) {
      steps.push({ type: "record", name: service, change });
    }
  }
  if (!hasErrors) return { ...next, steps: [...steps, ...next.steps] };
  rounds.repeat(name, round);
  return { steps, wakeAtMs: Infinity };
}

/** What the results of its routes mean for a service. A missing response does not end an error. */
function judge(
  rollout: Rollout,
  times: DeploymentTimes,
  name: string,
  answered: readonly (Question & { readonly result: PageResult })[],
): Partial<ServiceProgress> {
  const failing =
    answered.find(({ result }) => typeof result !== "string") ??
    answered.find(({ result }) => result !== "works");
  if (failing === undefined) return { serverError: undefined };
  const error = typeof failing.result === "string" ? undefined : failing.result;
  const serverError = error?.failure ?? rollout.progress.get(name)?.serverError;
  if (serverError === undefined) return { serverError };
  const isUnavailable = error?.reason !== "server-error-start";
  const sinceMs = startPeriodsEndAtMs(rollout);
  if (times.nowMs < serverErrorsEndAtMs(rollout, times, { name, sinceMs, isUnavailable })) {
    return { serverError };
  }
  const others = [...rollout.progress.keys()].filter(
    (other) => other !== name && rollout.hasNewTasks(other),
  );
  const suspects = abbreviateList(others, NAMED_VALUES_MAX, String);
  const message = `it is ${serverError}${suspects && `. The cause may be in ${suspects}`}. ${serverErrorAdvice(failing.route)}`;
  const taskId = failing.requests[0]?.taskId;
  return { serverError, state: "failed", failure: { service: name, message, taskId } };
}

/** Whether the deployment did more than scale services, or change their labels. */
function isNewRelease(rollout: Rollout): boolean {
  return (
    rollout.removesService || rollout.progress.keys().some((name) => rollout.hasNewTasks(name))
  );
}

function questionsFor({ view, name }: Rollout, routes: ReadonlySet<string>): ServiceQuestion[] {
  if (routes.size === 0) return [];
  return deployedServices(view, name).flatMap(({ id, spec }) => {
    const pages = [...pagesOf(spec)].filter(([route]) => routes.has(route));
    if (pages.length === 0) return [];
    const targets = Iterator.from(view.listBy("task", "running", id))
      .flatMap((task) => {
        const node = view.get("node", task.nodeId);
        const serves = task.desiredState === "running" && task.status.state === "running";
        return serves && node?.status.state === "ready" ? [{ node, taskId: task.id }] : [];
      })
      .take(ASKED_TASKS_MAX)
      .toArray();
    return pages.map(([route, page]) => ({
      service: spec.name,
      route,
      requests: targets.map((target) => ({ ...target, page })),
    }));
  });
}
