import { join } from "node:path";
import type { Task, TaskStatus } from "@waggle/swarm-state";
import { type Schema, taskSchema, taskStatusSchema } from "@waggle/swarm-state/schema";
import {
  createConcurrencyLimiter,
  NO_REGISTRY_LOGIN,
  taskStateRank,
} from "@waggle/swarm-state/internal";
import { Locks } from "../base/locks.ts";
import { isTaskId } from "../base/task-id.ts";
import { AgentError, textOf } from "../errors.ts";
import { RECORDS_AT_ONCE_MAX } from "../limits.ts";
import { ignoreMissing } from "../system/files.ts";
import { nodeRecordFiles, type RecordFiles } from "../system/record-files.ts";

const TASK_FORMAT = "waggle-task";
const STATUS_FORMAT = "waggle-task-status";
const VERSION = 1;

interface StoredRecord<T> {
  readonly value: T;
  /** The task was assigned with a registry login, which the record lacks. */
  readonly hadLogin?: true | undefined;
}

/** Encodes a task or its status for the disk. */
function encodeRecord(format: string, record: StoredRecord<Task | TaskStatus>): string {
  return `${JSON.stringify({ format, version: VERSION, ...record })}\n`;
}

/** Encodes a task without its registry login. The managers send that in each session. */
function encodeTask(task: Task): string {
  if (!hasLogin(task)) return encodeRecord(TASK_FORMAT, { value: task });
  const container = { ...task.spec.container, registryAuth: undefined };
  const value = { ...task, spec: { ...task.spec, container } };
  return encodeRecord(TASK_FORMAT, { value, hadLogin: true });
}

function hasLogin({ spec }: Task): boolean {
  return (spec.container.registryAuth ?? NO_REGISTRY_LOGIN) !== NO_REGISTRY_LOGIN;
}

/** @throws AgentError `directory-unusable` if the text is not a valid record of that task. */
function parseTaskRecord(text: string, taskId: string): StoredRecord<Task> {
  const record = parseRecord(text, TASK_FORMAT, taskSchema);
  if (record.value.id !== taskId) throw damaged("it belongs to another task");
  return record;
}

/** @throws AgentError `directory-unusable` if the text is not a valid record of a status. */
function parseStatusRecord(text: string): TaskStatus {
  return parseRecord(text, STATUS_FORMAT, taskStatusSchema).value;
}

function parseRecord<T>(text: string, format: string, schema: Schema<T>): StoredRecord<T> {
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
  return record as StoredRecord<T>;
}

function damaged(what: string, cause?: unknown): AgentError {
  return new AgentError("directory-unusable", `damaged task record: ${what}`, { cause });
}

function unusable(what: string): (cause: unknown) => never {
  return (cause) => {
    throw new AgentError("directory-unusable", `${what}: ${textOf(cause)}`, { cause });
  };
}

/** A task that an earlier agent recorded. */
export interface StoredTask {
  readonly task: Task;
  readonly status: TaskStatus;
}

export interface LoadedTasks {
  readonly tasks: readonly StoredTask[];
  /** Ids and errors of unreadable records. Their folders are not changed. */
  readonly damaged: readonly { readonly taskId: string; readonly reason: string }[];
}

/**
 * The agent's records of its tasks on disk:
 *
 *     tasks/<id>/task.json     the assigned task, without its registry login
 *     tasks/<id>/status.json   the latest status, from `starting` on
 *
 * Files are replaced atomically and synced. Operations on one task run in order.
 */
export interface TaskStore {
  load(): Promise<LoadedTasks>;
  putTask(task: Task): Promise<void>;
  putStatus(taskId: string, status: TaskStatus): Promise<void>;
  remove(taskId: string): Promise<void>;
}

/** @throws AgentError `directory-unusable`. */
export async function openTaskStore(
  directory: string,
  files: RecordFiles = nodeRecordFiles,
): Promise<TaskStore> {
  const root = join(directory, "tasks");
  await files.makeFolder(root).catch(unusable("could not create the agent's directory"));
  const folder = (taskId: string): string => join(root, taskId);
  const enqueue = createTaskQueues();
  return {
    load: () => loadAll(root, files),
    putTask: (task) =>
      enqueue(task.id, async () => {
        await files.makeFolder(folder(task.id));
        await files.replace(join(folder(task.id), "task.json"), encodeTask(task));
      }),
    putStatus: (taskId, status) =>
      enqueue(taskId, () =>
        files.replace(
          join(folder(taskId), "status.json"),
          encodeRecord(STATUS_FORMAT, { value: status }),
        ),
      ),
    remove: (taskId) => enqueue(taskId, () => files.removeFolder(folder(taskId))),
  };
}

/**
 * Runs the operations of each task in order, and limits the number that run at the same time, since
 * each keeps a file open.
 */
function createTaskQueues(): (taskId: string, work: () => Promise<void>) => Promise<void> {
  const locks = new Locks();
  const limited = createConcurrencyLimiter(RECORDS_AT_ONCE_MAX);
  return (taskId, work) => locks.withLock(taskId, {}, () => limited(work));
}

async function loadAll(root: string, files: RecordFiles): Promise<LoadedTasks> {
  const tasks: StoredTask[] = [];
  const damaged: { taskId: string; reason: string }[] = [];
  const names = await files.list(root).catch(unusable("could not read the task records"));
  for (const taskId of names.filter(isTaskId).sort()) {
    try {
      const stored = await loadTask(join(root, taskId), taskId, files);
      if (stored !== undefined) tasks.push(stored);
    } catch (error) {
      damaged.push({ taskId, reason: textOf(error) });
    }
  }
  return { tasks, damaged };
}

/**
 * Forgets a task that has not started and has lost its login, since its pull would fail. The
 * managers assign it again.
 */
async function loadTask(
  folder: string,
  taskId: string,
  files: RecordFiles,
): Promise<StoredTask | undefined> {
  const path = join(folder, "task.json");
  const { value: task, hadLogin } = parseTaskRecord(await files.read(path), taskId);
  // Releases up to 0.30.0 have stored the login. If the disk fails, the next start tries again.
  if (hasLogin(task)) await files.replace(path, encodeTask(task)).catch(() => undefined);
  const text = await files.read(join(folder, "status.json")).catch(ignoreMissing);
  const status = text === undefined ? task.status : parseStatusRecord(text);
  if (hadLogin !== true || taskStateRank(status.state) >= taskStateRank("starting")) {
    return { task, status };
  }
  await files.removeFolder(folder).catch(() => undefined);
  return undefined;
}
