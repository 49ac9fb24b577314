import type { NodeRow, Rows, ServiceRow, TaskRow } from "./protocol.ts";
import {
  conditionsOf,
  executorFor,
  hasEnded,
  hostnameOf,
  type Node,
  replicaNumber,
  type Service,
  type Task,
} from "@waggle/swarm-state";
import { ROW_TEXT_LENGTH_MAX } from "./limits.ts";

/** The objects that the page follows. */
export type Shown = Node | Service | Task;

export function emptyRows(): Rows {
  return { nodes: [], services: [], tasks: [], deleted: [] };
}

export function addRow(rows: Rows, object: Shown): void {
  if (object.kind === "node") rows.nodes.push(nodeRow(object));
  else if (object.kind === "service") rows.services.push(serviceRow(object));
  else rows.tasks.push(taskRow(object));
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
  };
}

function serviceRow(service: Service): ServiceRow {
  const { id, version, specVersion, spec, updateStatus: update } = service;
  const { image, command, args } = spec.task.container;
  return {
    id,
    name: spec.name,
    createdAtMs: service.createdAtMs,
    runs: shortened(executorFor(image) === "process" ? [...command, ...args].join(" ") : image),
    mode: spec.mode.type,
    replicas: spec.mode.type === "replicated" ? spec.mode.replicas : undefined,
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
