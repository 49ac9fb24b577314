import {
  hasEnded,
  type Node,
  type Service,
  type Task,
  type Transaction,
  type View,
} from "@waggle/swarm-state";
import type { ControlContext } from "../control/method.ts";
import { writeNodeSpec } from "../control/methods/node.ts";
import { validSpec, writeNewService, writeServiceUpdate } from "../control/methods/service.ts";
import { chunksOf } from "../internal/chunks.ts";
import { isResult } from "../planner/replicas.ts";
import { isActive, isLive, isUnassigned, wasAssigned } from "../planner/task-predicates.ts";
import { phaseOf } from "../planner/updater/update-progress.ts";
import { requireObject } from "../require.ts";
import { isBetweenRuns } from "../rules/schedules/runs.ts";
import { validateTimes } from "../rules/schedules/occurrences.ts";
import { pluralize, durationText, namedNode, namedTask, serviceOf } from "../rules/format.ts";
import { withOwnUser } from "../rules/own-users.ts";
import { explainClustersOnNode } from "./clusters.ts";
import type { ExplainContext } from "./context.ts";
import { explainNodesWithoutTask } from "./explain-service.ts";
import type {
  ChangePreview,
  Finding,
  PreviewedTask,
  PreviewedTasks,
  ProposedChange,
} from "./explanation.ts";
import { FINDINGS_MAX, PREVIEWED_TASKS_MAX } from "./limits.ts";
import { explainPending } from "./placement.ts";
import { explainNodePoints } from "./recovery-points.ts";
import { Simulation, type SimulationOptions } from "./simulation.ts";
import { explainNodeStandbys } from "./standby.ts";
import { explainDataLeftBehind } from "./volumes.ts";

type PreviewOptions = SimulationOptions &
  Pick<ControlContext, "membership" | "nextTime"> & {
    /** Adds the checks of the user's role to a transaction. */
    readonly guard: (tx: Transaction) => Transaction;
  };

/** The tasks that a change affects, as they are after it. */
interface AffectedTasks {
  readonly started: Task[];
  readonly stopped: Task[];
  readonly pending: Task[];
}

/**
 * Writes the change to the fork with the code of the real request, and runs the planners there.
 * @throws the errors of the real request.
 */
export async function previewChange(
  options: PreviewOptions,
  change: ProposedChange,
): Promise<ChangePreview> {
  const { fork, time, pause } = options;
  const view = fork.view();
  const isDrain = change.type === "update-node" && change.spec.availability === "drain";
  const standbys = isDrain
    ? explainNodeStandbys({ view, nowMs: time.nowMs, pause }, change.nodeId).map(({ text }) => text)
    : [];
  const drained = isDrain ? view.get("node", change.nodeId) : undefined;
  const clusters = isDrain ? explainClustersOnNode(view, change.nodeId) : [];
  const simulation = new Simulation(options);
  await simulation.prepare();
  const startMs = time.nowMs;
  if (change.type === "create" || change.type === "update") {
    validateTimes(change.spec, options.nextTime);
  }
  const serviceId = fork.update((tx) => write(options.guard(tx), change, options));
  const points = pointsAtStake(view, drained);
  const tasks =
    change.type === "update-node"
      ? view.tasksOfNode(change.nodeId)
      : view.tasksOfService(serviceId);
  const before = new Map<string, Task | undefined>();
  for (const task of tasks) {
    if (isLive(task) && isUnassigned(task)) before.set(task.id, task);
    else if (!hasEnded(task) && !(isLive(task) && task.status.state === "running")) {
      simulation.include(task);
    }
    await pause();
  }
  const isComplete = await simulation.run();
  for (const [id, task] of simulation.before) {
    // Skip a task that stays pending, since only its reason has changed. If it belongs to the
    // changed service or node, it is included already.
    const staysPending = isPending(task) && isPending(view.get("task", id));
    if (!staysPending) before.set(id, task);
    await pause();
  }
  const context = { view, nowMs: time.nowMs, pause };
  const outcome = await compare(context, before);
  const list = (found: Task[], reasonOf: (task: Task) => string): Promise<PreviewedTasks> =>
    toPreviewedTasks(context, found, (task) => ({
      taskId: before.get(task.id)?.id ?? "",
      reason: reasonOf(task),
    }));
  return {
    summary: summaryOf(outcome),
    started: await list(outcome.started, () => ""),
    stopped: await list(outcome.stopped, reasonToStop),
    pending: await list(outcome.pending, ({ status }) => status.error),
    problems: [
      ...[...clusters, ...points.problems].map((finding): Finding => ({
        ...finding,
        severity: "problem",
      })),
      ...(await explainDataLeftBehind(context, outcome.started)),
      ...(isComplete ? await explainNoTask(context, view.get("service", serviceId)) : []),
      ...(await explainUnschedulable(context, outcome.pending)),
    ].slice(0, FINDINGS_MAX),
    notes: isComplete
      ? [
          ...standbys,
          ...points.notes,
          ...notesOf(view.get("service", serviceId), outcome, time.nowMs - startMs),
        ]
      : ["The change is too large to compute in full. This is its first part."],
    isComplete,
  };
}

/** Lists the recovery points that a drain affects. `before` is the node before the drain. */
function pointsAtStake(view: View, before: Node | undefined) {
  const findings = before ? explainNodePoints(view, requireObject(view, "node", before.id)) : [];
  const isProblem = ({ cause }: Finding): boolean => cause === "points-stay";
  const notes = findings.filter((each) => !isProblem(each)).map(({ text }) => text);
  return { problems: findings.filter(isProblem), notes };
}

function isPending(task: Task | undefined): boolean {
  return task?.status.state === "pending";
}

/** Writes the change, and returns the id of the changed service. Empty for a change of a node. */
function write(
  tx: Transaction,
  change: ProposedChange,
  { newId, membership }: PreviewOptions,
): string {
  if (change.type === "update-node") {
    const { id, version } = requireObject(tx, "node", change.nodeId);
    writeNodeSpec(tx, { id, version, spec: change.spec }, membership);
    return "";
  }
  if (change.type === "create") {
    const id = newId();
    writeNewService(tx, { id, spec: withOwnUser(tx, validSpec(change.spec), undefined), newId });
    return id;
  }
  const { id, version, spec } = requireObject(tx, "service", change.serviceId);
  const wanted = change.type === "rollback" ? { spec, rollback: true } : { spec: change.spec };
  writeServiceUpdate(tx, { id, version, newId, ...wanted });
  return id;
}

async function compare(
  { view, pause }: ExplainContext,
  before: ReadonlyMap<string, Task | undefined>,
): Promise<AffectedTasks> {
  const outcome: AffectedTasks = { started: [], stopped: [], pending: [] };
  for (const [id, old] of before) {
    await pause();
    const task = view.get("task", id);
    if (task === undefined) continue;
    if (!isLive(task)) {
      if (old !== undefined && isActive(old)) outcome.stopped.push(task);
    } else if (task.status.state === "pending") outcome.pending.push(task);
    else if (wasAssigned(task) && !(old && wasAssigned(old))) outcome.started.push(task);
  }
  return outcome;
}

async function toPreviewedTasks(
  { view, pause }: ExplainContext,
  tasks: readonly Task[],
  more: (task: Task) => Pick<PreviewedTask, "taskId" | "reason">,
): Promise<PreviewedTasks> {
  const inOrder = ({ service: a, slot: left }: Task, { service: b, slot: right }: Task): number =>
    a.name === b.name ? left - right : a.name < b.name ? -1 : 1;
  let first: Task[] = [];
  for (const part of chunksOf(tasks, PREVIEWED_TASKS_MAX)) {
    first = [...first, ...part].sort(inOrder).slice(0, PREVIEWED_TASKS_MAX);
    await pause();
  }
  return {
    count: tasks.length,
    tasks: first.map((task) => ({
      service: serviceOf(task),
      name: namedTask(view, task).name,
      node: task.nodeId === "" ? undefined : namedNode(view, task.nodeId),
      ...more(task),
    })),
  };
}

function reasonToStop({ desiredState, stopCause }: Task): string {
  return desiredState === "remove" ? "scaled down" : (stopCause?.replace("-", " ") ?? "");
}

export async function explainUnschedulable(
  context: ExplainContext,
  pending: readonly Task[],
): Promise<readonly Finding[]> {
  const byService = new Map<string, { readonly sample: Task; count: number }>();
  for (const task of pending) {
    const group = byService.get(task.serviceId) ?? { sample: task, count: 0 };
    group.count++;
    byService.set(task.serviceId, group);
    await context.pause();
  }
  const findings: Finding[] = [];
  for (const { sample, count } of [...byService.values()].slice(0, FINDINGS_MAX)) {
    const finding = await explainPending(context, sample);
    const reason = finding.cause === "waits-for-volume" ? ` ${finding.text}` : "";
    const text = `${pluralize(count, "task")} of ${sample.service.name} would stay pending.${reason}`;
    findings.push({ ...finding, text, atMs: undefined });
  }
  return findings;
}

/**
 * Explains a global service that no node can run. It gets no task, so no pending task shows the
 * reason.
 */
export async function explainNoTask(
  context: ExplainContext,
  service: Service | undefined,
): Promise<readonly Finding[]> {
  if (service?.spec.mode.type.startsWith("global") !== true || isBetweenRuns(service)) return [];
  for (const task of context.view.tasksOfService(service.id)) {
    if (isLive(task) || isResult(service, task)) return [];
    await context.pause();
  }
  const findings = await explainNodesWithoutTask(context, service, new Set());
  const text = `${service.spec.name} would run on no node.`;
  return findings.map((finding) => ({ ...finding, text }));
}

function summaryOf({ started, stopped, pending }: AffectedTasks): string {
  if (started.length + stopped.length + pending.length === 0) return "No task would start or stop.";
  const unschedulable = pending.length === 0 ? "" : `, ${pending.length} would not fit`;
  return `${pluralize(started.length, "task")} would start, ${stopped.length} would stop${unschedulable}.`;
}

function notesOf(service: Service | undefined, outcome: AffectedTasks, passedMs: number): string[] {
  if (service?.schedule !== undefined) return ["The job waits for the next time of its schedule."];
  if (service?.jobStatus !== undefined) {
    return service.spec.mode.type === "replicated-job"
      ? ["These are the first tasks of the job. Others start when these have completed."]
      : [];
  }
  const { updateStatus: status } = service ?? {};
  if (status === undefined) return [];
  const what = status.state.startsWith("rollback") ? "rollback" : "update";
  if (phaseOf(status) !== "idle") {
    const awaited =
      outcome.pending.length > 0
        ? "tasks that do not fit"
        : "paused nodes, or missing members of its cluster";
    return [`The ${what} would not finish: it would wait for ${awaited}.`];
  }
  const duration = durationText(Math.floor(passedMs / 1_000) * 1_000);
  return [
    `The ${what} would take about ${duration}, plus the time that tasks need to stop and start.`,
  ];
}
