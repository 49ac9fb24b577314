// Applies the messages of the manager to the state in `swarm.ts`.
import { shortenImages } from "@waggle/client/internal/images";
import { animateMove } from "../parts/animate-move.ts";
import type { NodeRow, Rows, TaskRow } from "@waggle/node/internal/dashboard";
import { announcement, report } from "./activity.ts";
import { assignColour, forgetColour } from "./colours.ts";
import {
  nodeDisplayStatus,
  endedByService,
  isLoaded,
  isWanted,
  leaderId,
  nodeName,
  nodes,
  phaseOf,
  services,
  stacks,
  taskName,
  tasksByNode,
  tasksByService,
} from "./swarm.ts";

/** Time for which a task that has ended stays on its node, while it fades. */
const FADE_MS = 1_600;

/** Tasks that have not ended, or are still fading out. */
const tasks = new Map<string, TaskRow>();
/** The most recently placed task of each replica, by service. */
const placed = new Map<string, Map<number, TaskRow>>();
/** During a full sync: the known objects that the manager has not sent again yet. */
let unconfirmed: Set<string> | undefined;

export function beginState(): void {
  unconfirmed = new Set(
    [nodes.value, services.value, stacks.value, tasks].flatMap((all) => [...all.keys()]),
  );
}

export function completeState(): void {
  const deleted = [...(unconfirmed ?? [])];
  applyRows({ nodes: [], services: [], tasks: [], stacks: [], deleted });
  unconfirmed = undefined;
  isLoaded.value = true;
}

export function setLeader(id: string): void {
  if (id === leaderId.value) return;
  leaderId.value = id;
  if (!isLoaded.value || id === "") return;
  announcement.value = `${nodeName(id)} is the leader`;
  report(announcement.value, "node", id);
}

export function applyRows(rows: Rows): void {
  for (const { id } of [...rows.nodes, ...rows.services, ...rows.stacks, ...rows.tasks]) {
    unconfirmed?.delete(id);
  }
  rows.nodes.forEach(announceNodeChange);
  // Oldest first, so that services keep their colours when the page is loaded again.
  for (const { id } of rows.services.toSorted((a, b) => a.createdAtMs - b.createdAtMs)) {
    assignColour(id);
  }
  nodes.value = updated(nodes.value, rows.nodes, rows.deleted);
  services.value = updated(services.value, rows.services, rows.deleted);
  stacks.value = updated(stacks.value, rows.stacks, rows.deleted);
  rows.tasks.forEach(setTask);
  rows.deleted.forEach(forget);
}

/** Returns the same map if nothing in it changes. */
function updated<T extends { readonly id: string }>(
  before: ReadonlyMap<string, T>,
  changed: readonly T[],
  deleted: readonly string[],
): ReadonlyMap<string, T> {
  if (changed.length === 0 && !deleted.some((id) => before.has(id))) return before;
  const after = new Map(before);
  for (const row of changed) after.set(row.id, row);
  for (const id of deleted) after.delete(id);
  return after;
}

function announceNodeChange(node: NodeRow): void {
  const before = nodes.value.get(node.id);
  const condition = nodeDisplayStatus(node);
  if (!isLoaded.value || condition === "unknown") return;
  if (before !== undefined && nodeDisplayStatus(before) === condition) return;
  const words: Readonly<Record<string, string>> = { drain: "drained", pause: "paused" };
  announcement.value = `${node.name} is ${words[condition] ?? condition}`;
  // The manager sends events for the other conditions, so only this one is added locally.
  if (condition === "impaired") report(announcement.value, "node", node.id, true);
}

function setTask(task: TaskRow): void {
  const before = tasks.get(task.id);
  if (task.hasEnded) {
    if (services.value.has(task.serviceId)) endedByService.set(task.serviceId, task);
    // Ended tasks change again when they are marked for deletion.
    if (before?.hasEnded === true || (before === undefined && !isNewFailure(task))) return;
    end(task);
  } else if (services.value.has(task.serviceId)) tasksByService.set(task.serviceId, task);
  if (before !== undefined && before.nodeId !== task.nodeId) {
    tasksByNode.delete(before.nodeId, task.id);
  }
  tasks.set(task.id, task);
  tasksByNode.set(task.nodeId, task);
  recordPlacement(task, before);
}

/** A task can be created and fail between two messages. */
function isNewFailure(task: TaskRow): boolean {
  return phaseOf(task) === "failed" && Date.now() - task.atMs < FADE_MS;
}

function end(task: TaskRow): void {
  tasksByService.delete(task.serviceId, task.id);
  setTimeout(() => {
    tasks.delete(task.id);
    tasksByNode.delete(task.nodeId, task.id);
  }, FADE_MS);
  if (phaseOf(task) !== "failed") return;
  report(
    `${taskName(task)} failed: ${shortenImages(task.error?.replace(/^task: /, "") ?? task.state)}`,
    "task",
    task.id,
    true,
  );
}

/** Records a task's node. A replica has moved if its next task is placed on a different node. */
function recordPlacement(task: TaskRow, before: TaskRow | undefined): void {
  const { id, serviceId, replica, nodeId } = task;
  if (replica === undefined || nodeId === "" || !services.value.has(serviceId)) return;
  const replicas = placed.get(serviceId) ?? new Map<number, TaskRow>();
  placed.set(serviceId, replicas);
  const last = replicas.get(replica);
  if (task.desired === "remove" && last?.id === id) replicas.delete(replica);
  if (!isWanted(task) || before?.nodeId === nodeId) return;
  replicas.set(replica, task);
  if (last === undefined || last.nodeId === nodeId || unconfirmed !== undefined) return;
  animateMove(last, task);
  const text = `${taskName(task)} moved from ${nodeName(last.nodeId)} to ${nodeName(nodeId)}`;
  if (task.restarts === undefined) report(text, "task", id);
}

/** Removes the task, node or service with this id. */
function forget(id: string): void {
  const task = tasks.get(id);
  if (task !== undefined && !task.hasEnded) {
    const ended = { ...task, state: "shutdown", hasEnded: true };
    tasks.set(id, ended);
    tasksByNode.set(task.nodeId, ended);
    end(ended);
  }
  for (const groups of [tasksByNode, tasksByService, endedByService]) groups.deleteGroup(id);
  placed.delete(id);
  forgetColour(id);
}
