import type { Task, TaskStatus } from "@waggle/swarm-state";
import { type Schema, taskSchema, taskStatusSchema } from "@waggle/swarm-state/schema";
import { AgentError } from "../errors.ts";
import { textOf } from "../internal/text.ts";

const VERSION = 1;

/** Encodes an assigned task for the disk. */
export function taskRecord(task: Task): string {
  return `${JSON.stringify({ format: "waggle-task", version: VERSION, value: task })}\n`;
}

/** Encodes a task's status for the disk. */
export function statusRecord(status: TaskStatus): string {
  return `${JSON.stringify({ format: "waggle-task-status", version: VERSION, value: status })}\n`;
}

/** @throws AgentError `directory-unusable` if the text is not a valid record of that task. */
export function parseTaskRecord(text: string, taskId: string): Task {
  const task = parseRecord(text, "waggle-task", taskSchema);
  if (task.id !== taskId) throw damaged("it belongs to another task");
  return task;
}

/** @throws AgentError `directory-unusable` if the text is not a valid record of a status. */
export function parseStatusRecord(text: string): TaskStatus {
  return parseRecord(text, "waggle-task-status", taskStatusSchema);
}

function parseRecord<T>(text: string, format: string, schema: Schema<T>): T {
  let record: { format?: unknown; version?: unknown; value?: unknown } | null;
  try {
    record = JSON.parse(text) as typeof record;
  } catch (cause) {
    throw damaged("not JSON", cause);
  }
  if (record?.format !== format) throw damaged("unknown format");
  if (record.version !== VERSION) throw damaged("unknown format version");
  try {
    schema.check(record.value, "");
  } catch (cause) {
    throw damaged(textOf(cause), cause);
  }
  return record.value as T;
}

function damaged(what: string, cause?: unknown): AgentError {
  return new AgentError("directory-unusable", `damaged task record: ${what}`, { cause });
}
