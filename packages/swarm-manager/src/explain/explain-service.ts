import { hasEnded, type Service, type Task, type View } from "@waggle/swarm-state";
import { ONE_OFF_LABEL } from "@waggle/swarm-state/internal";
import { serviceView } from "../control/service-view.ts";
import { isResult, keyInService, readReplica, replicaOf } from "../planner/replicas.ts";
import { isTaskDirty } from "../planner/dirty-tasks.ts";
import { hostPortsOf } from "../planner/task-predicates.ts";
import { isBetweenRuns, isScheduledJob } from "../rules/schedules/runs.ts";
import { pluralize, namedTask } from "../rules/format.ts";
import { imageSpreadText } from "../rules/image-spread.ts";
import { howToScaleUp } from "./advice.ts";
import { explainLostArtifacts, explainNodeKeyAccess } from "./artifacts.ts";
import { explainServicePaths } from "./blocked-paths.ts";
import { explainClosedPorts } from "./conditions.ts";
import { explainClusters } from "./clusters.ts";
import { type ExplainContext, info, problem, rankFindings, type LazyFinding } from "./context.ts";
import type { Explanation, Finding } from "./explanation.ts";
import { explainStackFailovers } from "./failover.ts";
import { FINDINGS_MAX, RELATED_OBJECTS_MAX } from "./limits.ts";
import { explainOneOffs } from "./one-offs.ts";
import { createFeasibilityCheck, RejectedNodes } from "./placement.ts";
import { explainSchedule, scheduleSummary } from "./schedule.ts";
import { explainServiceShortages } from "./offsite-space.ts";
import { explainServiceStandbys } from "./standby.ts";
import { lazyTaskFindings } from "./task-findings.ts";
import { explainUpdate, type UpdateCounts } from "./update.ts";

/** Tasks that share a finding. */
interface Group {
  readonly topic: LazyFinding;
  readonly first: Task[];
  count: number;
}

/** A summary of a service's current tasks. */
interface ServiceTaskScan extends UpdateCounts {
  readonly groups: readonly Group[];
  /** Nodes on which the service has a current task. */
  readonly nodeIds: ReadonlySet<string>;
  /** The tasks of the current spec that have not ended. */
  readonly live: readonly Task[];
}

export async function explainService(
  context: ExplainContext,
  service: Service,
): Promise<Explanation> {
  const findings = rankFindings([
    ...(await explainServicePaths(context, [service])),
    ...explainStackFailovers(context, service),
    ...(await findingsOfService(context, service)).filter(({ cause }) => cause !== "failing-over"),
    ...explainClusters(context.view, [service.spec]),
    ...explainServiceShortages(context.view, service),
  ]);
  const summary = summaryOf(context.view, service);
  return { kind: "service", id: service.id, name: service.spec.name, summary, findings };
}

export async function findingsOfService(
  context: ExplainContext,
  service: Service,
): Promise<Finding[]> {
  const { view } = context;
  const { name, mode } = service.spec;
  const scan = await scanTasks(context, service);
  const findings = [
    ...explainUpdate(context, service, scan),
    ...(isScheduledJob(service) ? explainSchedule(view, service) : []),
    ...explainOneOffs(view, [
      service,
      ...view.listBy("service", "label", `${ONE_OFF_LABEL}=${name}`),
    ]),
    ...explainLostArtifacts(view, service),
    ...(await explainClosedPorts(context, service)),
    ...explainNodeKeyAccess(view, service, scan.nodeIds),
  ];
  const spread = imageSpreadText(service, scan.live);
  if (spread !== undefined) findings.push(info("fetching-image", `${spread}.`));
  for (const group of scan.groups) findings.push(await explainGroup(view, group));
  findings.push(...(await explainServiceStandbys(context, [service])));
  if (mode.type.startsWith("global") && !isBetweenRuns(service)) {
    findings.push(...(await explainNodesWithoutTask(context, service, scan.nodeIds)));
  }
  if (mode.type === "replicated" && mode.replicas === 0) {
    const advice = [`Start a task: ${howToScaleUp(service.spec)}.`];
    findings.push(info("no-replicas", "It is scaled to 0.", { advice }));
  }
  return findings;
}

function summaryOf(view: View, service: Service): string {
  if (isScheduledJob(service)) return scheduleSummary(service);
  const { runningTasks, desiredTasks, completedTasks } = serviceView(view, service);
  return service.jobStatus === undefined
    ? `Running: ${runningTasks} of ${pluralize(desiredTasks, "task")}.`
    : `Completed: ${pluralize(completedTasks, "task")}. Running: ${runningTasks}.`;
}

/**
 * Yields the live tasks of each replica, or the last one if it gets no other. With each comes the
 * replica's history.
 */
async function* currentTasks(
  { view, pause }: ExplainContext,
  service: Service,
): AsyncGenerator<readonly [Task, readonly Task[]]> {
  if (isBetweenRuns(service)) return;
  const seen = new Set<number | string>();
  for (const task of view.tasksOfService(service.id)) {
    await pause();
    const key = keyInService(task);
    if (seen.has(key)) continue;
    seen.add(key);
    const { tasks, live, finished } = readReplica(view, service, replicaOf(task));
    for (const current of finished === undefined ? live : [finished]) yield [current, tasks];
  }
}

async function scanTasks(context: ExplainContext, service: Service): Promise<ServiceTaskScan> {
  const { view } = context;
  const groups = new Map<string, Group>();
  const nodeIds = new Set<string>();
  const live: Task[] = [];
  let outdated = 0;
  let updated = 0;
  let paused = 0;
  for await (const [task, history] of currentTasks(context, service)) {
    nodeIds.add(task.nodeId);
    if (isResult(service, task)) continue;
    const node = view.get("node", task.nodeId);
    const isCurrent = !isTaskDirty(service, task, node);
    if (isCurrent && !hasEnded(task)) live.push(task);
    if (isCurrent) updated++;
    else if (task.slot === 0 && node?.spec.availability === "pause") paused++;
    else outdated++;
    for (const topic of lazyTaskFindings(context, task, history)) {
      const group = groups.get(topic.key) ?? { topic, first: [], count: 0 };
      if (group.count++ < RELATED_OBJECTS_MAX) group.first.push(task);
      groups.set(topic.key, group);
    }
  }
  // A few pending tasks matter more than many that have moved.
  const isPast = ({ topic }: Group): number => Number(/^(?:moved|votes)\//.test(topic.key));
  const largest = [...groups.values()].sort((a, b) => isPast(a) - isPast(b) || b.count - a.count);
  return { groups: largest.slice(0, FINDINGS_MAX), nodeIds, live, outdated, updated, paused };
}

async function explainGroup(view: View, { topic, first, count }: Group): Promise<Finding> {
  const finding = await topic.explain();
  if (finding.cause === "node-votes") return finding;
  const tasks = first.map((task) => namedTask(view, task));
  const subject = `${tasks[0]?.name}${count > 1 ? ` and ${pluralize(count - 1, "other task")}` : ""}`;
  return {
    ...finding,
    text: `${subject}: ${finding.text}`,
    related: [...finding.related, ...tasks].slice(0, RELATED_OBJECTS_MAX),
  };
}

/**
 * Explains the nodes on which a global service has no task. No task is created for a node that
 * cannot run it, so no pending task shows the reason.
 */
export async function explainNodesWithoutTask(
  context: ExplainContext,
  service: Service,
  withTask: ReadonlySet<string>,
): Promise<readonly Finding[]> {
  const { id: serviceId, spec } = service;
  const task = { serviceId, service: spec, slot: 0, spec: spec.task, hostPorts: hostPortsOf(spec) };
  const findObstacles = createFeasibilityCheck(context, task, service);
  const rejected = new RejectedNodes();
  let count = 0;
  for (const node of context.view.list("node")) {
    const obstacles = withTask.has(node.id) ? [] : findObstacles(node);
    if (obstacles.length === 0) continue;
    rejected.add(node.id, obstacles);
    count++;
    await context.pause();
  }
  if (count === 0) return [];
  const text = `It has no task on ${pluralize(count, "node")}.`;
  const finding = withTask.size === 0 ? problem : info;
  return [finding("node-without-task", text, rejected.describe(context))];
}
