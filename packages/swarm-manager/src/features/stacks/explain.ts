import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { Deployment, Service, Stack, View } from "@waggle/swarm-state";
import { explainServicePaths } from "../../explain/blocked-paths.ts";
import { explainClusters } from "../../explain/clusters.ts";
import { type ExplainContext, info, problem, rankFindings } from "../../explain/context.ts";
import { explainService } from "../../explain/explain-service.ts";
import type { Explanation, Finding } from "../../explain/explanation.ts";
import { explainNetworkCapacity } from "../../explain/capacity.ts";
import { explainIngress } from "../../explain/ingress.ts";
import { FINDINGS_MAX, PROBLEMS_PER_SERVICE_MAX } from "../../explain/limits.ts";
import { explainOneOffs } from "../../explain/one-offs.ts";
import { explainSchedule } from "../../explain/schedule.ts";
import { explainServiceStandbys } from "../../explain/standby.ts";
import { isScheduledJob } from "../../rules/schedules/runs.ts";
import { findStack, lastGoodOf, membersOf } from "../../rules/stack-members.ts";
import { pluralize, namedTask } from "../../rules/format.ts";
import { explainRoutes } from "../routes/views.ts";
import type { StackServiceStatus } from "./api.ts";
import { undoneJobsOf } from "./data/undone-jobs.ts";
import { stackView } from "./status.ts";

export async function explainStack(
  context: ExplainContext,
  stack: Stack,
): Promise<Omit<Explanation, "kind">> {
  const { view } = context;
  const { id, name, deployment, services, isRemoving } = stackView(view, stack);
  const findings = [
    ...explainFailures(view, stack),
    ...explainUndoneJobs(view, stack),
    ...explainKeptImages(stack),
  ];
  findings.push(...(await explainServicePaths(context, membersOf(view, "service", name))));
  const open = services.filter(({ state }) => state !== "ready");
  for (const status of open.slice(0, FINDINGS_MAX)) {
    findings.push(...(await explainOpenService(context, deployment, status)));
  }
  findings.push(...(await explainRoutes(context, membersOf(view, "service", name))));
  findings.push(...explainIngress(view, membersOf(view, "service", name)));
  findings.push(...(await explainNetworkCapacity(context, membersOf(view, "service", name))));
  const specs = membersOf(view, "service", name).map(({ spec }) => spec);
  findings.push(...explainClusters(view, specs));
  findings.push(...explainOneOffs(view, membersOf(view, "service", name)));
  findings.push(...(await explainServiceStandbys(context, membersOf(view, "service", name))));
  for (const job of membersOf(view, "service", name).filter(isScheduledJob)) {
    for (const finding of explainSchedule(view, job)) {
      findings.push({ ...finding, text: `${job.spec.name}: ${finding.text}` });
    }
  }
  const good = services.filter(({ state, failedRun }) => state === "ready" && !failedRun);
  const ready = `${good.length} of ${pluralize(services.length, "service")}`;
  return {
    id,
    name,
    summary:
      isRemoving === true ? "It is being removed." : `${stateText(deployment)} Ready: ${ready}.`,
    // Remove duplicates: the schedule findings of a job that is not ready were added twice.
    findings: rankFindings([...new Map(findings.map((each) => [each.text, each])).values()]),
  };
}

/** The problems of a service that is not ready. If it has none, its progress. */
async function explainOpenService(
  context: ExplainContext,
  { failure }: Deployment,
  { name, serviceId = "", state, message }: StackServiceStatus,
): Promise<Finding[]> {
  const service = context.view.get("service", serviceId);
  const own = service && state !== "waiting" ? await explainService(context, service) : undefined;
  const related = service ? [{ kind: "service", id: service.id, name } as const] : [];
  // The failure of the deployment has its own finding, with the same cause.
  const hasFailed = failure?.service === name;
  const causes = (own?.findings ?? []).filter(
    ({ cause }) =>
      !["node-votes", "standby", "cluster-member-missing", "cluster-shares-node"].includes(cause) &&
      !["points-moving", "points-stay"].includes(cause) &&
      !["auto-failover", "failing-over", "failed-over"].includes(cause) &&
      cause !== "path-blocked" &&
      !(hasFailed && cause === "update-paused"),
  );
  const problems = causes.filter(({ severity }) => severity === "problem");
  if (problems.length > 0 || hasFailed) {
    return problems.slice(0, PROBLEMS_PER_SERVICE_MAX).map((finding) => ({
      ...finding,
      text: finding.text.startsWith(`${name}.`) ? finding.text : `${name}: ${finding.text}`,
      related: [...related, ...finding.related],
    }));
  }
  const details = causes.flatMap(({ text, details }) => [text, ...details]);
  const parts = { details, advice: causes.flatMap(({ advice }) => advice), related };
  return [(state === "failed" ? problem : info)("deploying", `${name}: ${message}.`, parts)];
}

function stateText({ number, state, rollbackTo }: Deployment): string {
  const subject = `Revision ${number}${rollbackTo === undefined ? "" : `, a rollback to ${rollbackTo},`}`;
  if (state === "failed") return `${subject} has failed.`;
  return `${subject} is ${state === "deploying" ? "being deployed" : state}.`;
}

/** The failure of the latest deployment, and of the one that it rolls back. */
export function explainFailures(view: View, { name, deployment, history }: Stack): Finding[] {
  const isRollback = deployment.rollbackTo !== undefined;
  return [...(isRollback ? history.slice(-1) : []), deployment].flatMap((each) => {
    if (each.failure === undefined) return [];
    const { service, message, taskId = "" } = each.failure;
    const task = view.get("task", taskId);
    const text = `Revision ${each.number} failed at ${service}: ${message}.`;
    const related = task ? [namedTask(view, task)] : [];
    const hasOutput = task !== undefined && task.nodeId !== "" && task.status.state !== "rejected";
    const advice = hasOutput
      ? [`Read the task's output: \`swarm-node service logs ${taskId}\`.`]
      : [];
    if (each !== deployment) {
      const details = ["A rollback runs no jobs and undoes none: data stay as they are."];
      return info("rolled-back", text, { details, advice, related });
    }
    const details = [
      `${isRollback ? "The rollback has stopped. " : ""}The services stay as they are now.`,
    ];
    advice.push(`Correct the cause and deploy again, or see \`swarm-node stack history ${name}\`.`);
    if (!isRollback && lastGoodOf(history) !== undefined) {
      advice.push(`Go back: \`swarm-node stack rollback ${name}\`.`);
    }
    return problem("deployment-failed", text, { details, advice, related });
  });
}

/** The jobs whose effects the running services need, and the data may lack. */
export function explainUndoneJobs(view: View, stack: Stack): Finding[] {
  return undoneJobsOf(view, stack).map(({ job, revision, volume }) => {
    const text = `Volume ${volume} has gone back to data from before the job ${job} of revision ${revision}, so the services may run without its migration.`;
    const advice = ["Run `swarm-node deploy` again. It runs that job."];
    return problem("job-undone", text, { advice });
  });
}

function explainKeptImages({ deployment: { keptImages = [] } }: Stack, only?: string): Finding[] {
  const advice = ["Keep that image in the Compose file when you deploy again."];
  return keptImages
    .filter(({ service }) => service === (only ?? service))
    .map(({ service, message }) => info("rolled-back", `${service} ${message}.`, { advice }));
}

/**
 * What a deployment in progress has to do with the service. Otherwise the undone jobs of its stack,
 * and why a rollback has left it its image.
 */
export function explainDeployment(view: View, { spec }: Service): Finding[] {
  const stack = findStack(view, spec.labels[STACK_LABEL] ?? "");
  if (stack === undefined) return [];
  if (stack.deployment.state !== "deploying") {
    return [...explainUndoneJobs(view, stack), ...explainKeptImages(stack, spec.name)];
  }
  const status = stackView(view, stack).services.find(({ name }) => name === spec.name);
  if (status === undefined || status.state === "ready") return [];
  const { state, message } = status;
  const atMs = stack.progress.find(({ name }) => name === spec.name)?.sinceMs;
  const subject = `Revision ${stack.deployment.number} of stack ${stack.name}`;
  const text =
    state === "waiting"
      ? `${subject} has not changed it yet: it ${message}.`
      : `${subject} waits for it: ${message}.`;
  return [info("deploying", text, { atMs })];
}
