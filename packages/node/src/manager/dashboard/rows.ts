import type { NodeRow, RevisionRow, Rows, ServiceRow, StackRow, TaskRow } from "./protocol.ts";
import { imageOfService } from "@waggle/client/internal/images";
import {
  conditionsOf,
  executorFor,
  hostnameOf,
  jobKey,
  mayComplete,
  portRanges,
  replicaKey,
  replicaNumber,
  SCHEDULE_LABEL,
  STACK_LABEL,
  wasInterrupted,
} from "@waggle/swarm-state/internal";
import {
  type Deployment,
  hasEnded,
  type Node,
  type Service,
  type Stack,
  type Task,
  type View,
} from "@waggle/swarm-state";
import { ROW_TEXT_LENGTH_MAX } from "./limits.ts";

/**
 * A task counts as a restart of its replica's earlier tasks that exited on their own within this
 * time before its creation.
 */
const RESTART_WINDOW_MS = 300_000;

/** The objects that the page follows. */
export type LiveObject = Node | Service | Stack | Task;

export function emptyRows(): Rows {
  return { nodes: [], services: [], tasks: [], stacks: [], deleted: [] };
}

export function addRow(rows: Rows, object: LiveObject, view: View): void {
  if (object.kind === "node") rows.nodes.push(nodeRow(object));
  else if (object.kind === "service") rows.services.push(serviceRow(object, view));
  else if (object.kind === "stack") rows.stacks.push(stackRow(object));
  else rows.tasks.push({ ...taskRow(object), restarts: restartsOf(object, view) || undefined });
}

function nodeRow(node: Node): NodeRow {
  const { id, description, status, manager } = node;
  const problems = [...new Set(conditionsOf(node).map(({ kind }) => kind))];
  return {
    id,
    name: hostnameOf(node) || id,
    version: node.version,
    isManager: manager !== undefined,
    availability: node.spec.availability,
    state: status.state,
    message: shortened(status.message),
    problems: problems.length > 0 ? problems : undefined,
    address: description?.address ?? status.address,
    nanoCpus: description?.resources.nanoCpus ?? 0,
    memoryBytes: description?.resources.memoryBytes ?? 0,
    dashboardPort: manager && description?.dashboardPort,
    dashboardAddress: manager && description?.userPorts?.dashboard,
  };
}

function serviceRow(service: Service, view: View): ServiceRow {
  const { id, version, specVersion, spec, updateStatus: update } = service;
  const { image, command, args } = spec.task.container;
  const ports = portRanges((service.endpoint ?? spec.endpoint)?.ports ?? []).map(
    ({ publishedPort, targetPort, protocol, count }) => ({
      publishedPort,
      targetPort,
      protocol,
      ...(count > 1 && { count }),
    }),
  );
  return {
    id,
    name: spec.name,
    stack: spec.labels[STACK_LABEL] ?? "",
    createdAtMs: service.createdAtMs,
    runs: shortened(
      executorFor(image) === "process"
        ? [...command, ...args].join(" ")
        : imageOfService(image, spec.name, spec.labels),
    ),
    mode: spec.mode.type,
    replicas: spec.mode.type === "replicated" ? spec.mode.replicas : undefined,
    isScheduled: SCHEDULE_LABEL in spec.labels || undefined,
    outcome: outcomeOf(service, view),
    ports: ports.length === 0 ? undefined : ports,
    version,
    specVersion,
    canRollBack: service.previousSpec !== undefined,
    update: update && {
      state: update.state,
      message: shortened(update.message),
      startedAtMs: update.startedAtMs,
    },
  };
}

/** Computes a job's outcome, which the page cannot do because it receives no ended tasks. */
function outcomeOf({ id, spec, jobStatus }: Service, view: View): ServiceRow["outcome"] {
  if (jobStatus === undefined) {
    return mayComplete(spec) && hasCompleted(view, id) ? "completed" : undefined;
  }
  if (view.countBy("task", "job", jobKey(id, jobStatus.iteration)) > 0) return undefined;
  const [started, completed] = [new Set<string>(), new Set<string>()];
  for (const task of view.tasksOfService(id)) {
    if (task.jobIteration !== jobStatus.iteration) continue;
    started.add(replicaKey(task));
    if (task.status.state === "complete") completed.add(replicaKey(task));
  }
  if (started.size === 0) return undefined;
  return completed.size === started.size ? "completed" : "failed";
}

function hasCompleted(view: View, serviceId: string): boolean {
  let isComplete = false;
  for (const { desiredState, status } of view.tasksOfService(serviceId)) {
    if (desiredState === "ready" || desiredState === "running") return false;
    isComplete ||= desiredState === "shutdown" && status.state === "complete";
  }
  return isComplete;
}

function stackRow({ id, name, version, deployment }: Stack): StackRow {
  return { id, name, version, revision: revisionRow(deployment) };
}

export function revisionRow(deployment: Deployment): RevisionRow {
  const { number, createdAtMs, author, source, state, rollbackTo, failure } = deployment;
  return {
    number,
    createdAtMs,
    author,
    source,
    state,
    rollbackTo,
    failure: failure && { ...failure, message: shortened(failure.message) },
  };
}

function restartsOf(task: Task, view: View): number {
  const earlier = [...view.tasksOfReplica(task)]
    .filter((other) => other.id !== task.id && other.createdAtMs <= task.createdAtMs)
    .sort((a, b) => b.createdAtMs - a.createdAtMs);
  const end = earlier.findIndex((other) => !causedRestart(other, task));
  return end < 0 ? earlier.length : end;
}

function causedRestart(
  { status, stopCause, specVersion, jobIteration }: Task,
  next: Task,
): boolean {
  return (
    ["complete", "failed", "rejected"].includes(status.state) &&
    stopCause === undefined &&
    !wasInterrupted({ status }) &&
    specVersion === next.specVersion &&
    jobIteration === next.jobIteration &&
    next.createdAtMs - status.appliedAtMs < RESTART_WINDOW_MS
  );
}

export function taskRow(task: Task): TaskRow {
  const { id, serviceId, nodeId, specVersion, status } = task;
  const { nanoCpus, memoryBytes } = task.spec.reservations;
  return {
    id,
    serviceId,
    nodeId,
    replica: replicaNumber(task),
    state: status.state,
    desired: task.desiredState,
    hasEnded: hasEnded(task),
    specVersion,
    atMs: status.appliedAtMs,
    error: shortened(status.error) || undefined,
    exitCode: status.container?.exitCode,
    nanoCpus: nanoCpus || undefined,
    memoryBytes: memoryBytes || undefined,
  };
}

function shortened(text: string): string {
  return text.length > ROW_TEXT_LENGTH_MAX ? `${text.slice(0, ROW_TEXT_LENGTH_MAX)}…` : text;
}
