import { STACK_LABEL } from "../store/tables/index-keys.ts";
import { replicaNumber, type Task } from "../objects/task.ts";
import type { LogLine } from "./task-access.ts";

/** The task that wrote a log. The task and its service may be gone. */
export interface LogOrigin {
  readonly taskId: string;
  readonly serviceId: string;
  /** The name of the service. */
  readonly service: string;
  readonly stack?: string | undefined;
  /** Tasks of global services have none. */
  readonly replica?: number | undefined;
}

/** The logs that a user with the role `deploy` may read. */
export interface LogRights {
  /**
   * The user's stacks, each with the time from which the user has it. A removed service is hidden
   * unless it got a task since then.
   */
  readonly stacks: readonly { readonly name: string; readonly sinceMs: number }[];
  /** The services that these stacks have now. */
  readonly serviceIds: readonly string[];
}

/** A search over a node's task logs and retained logs. All conditions must match. */
export interface LogSearch {
  readonly stack?: string | undefined;
  /** Names of services, or ids of services and tasks with at least 12 characters. Default: all. */
  readonly names?: readonly string[] | undefined;
  /** Literal text that a line must contain; not a pattern. */
  readonly text?: string | undefined;
  readonly sinceMs?: number | undefined;
  /** Only lines before this time. */
  readonly untilMs?: number | undefined;
  /**
   * The number of last lines that are needed. The node may find more, and first reports how many.
   */
  readonly tail?: number | undefined;
  /**
   * Tasks to skip because the caller reads their logs itself: those in `taskIds`, and those created
   * after `createdAfterMs`.
   */
  readonly except?:
    | { readonly taskIds: readonly string[]; readonly createdAfterMs: number }
    | undefined;
  /** Default: all logs. */
  readonly rights?: LogRights | undefined;
}

/**
 * A part of the result of a {@link LogSearch}: lines in the order of time, their number, or why a
 * log cannot be read.
 */
export type LogFinding =
  | { readonly origin: LogOrigin; readonly lines: readonly LogLine[] }
  | { readonly backlog: number }
  | { readonly problem: string };

/** The logs of one node. */
export interface NodeLogs {
  search(search: LogSearch, signal: AbortSignal): AsyncIterable<LogFinding>;
  /**
   * Deletes the logs of tasks that the node no longer has. Resolves to the number of bytes freed.
   */
  prune(): Promise<number>;
}

/**
 * Maximum length of the search text in bytes. Up to this length, V8's string search takes linear
 * time for any input.
 */
export const LOG_SEARCH_TEXT_BYTES_MAX = 250;

/** The length of an id as tables print it. A shorter name never counts as the start of an id. */
const SHORT_ID_LENGTH = 12;

export function logOriginOf(task: Task): LogOrigin {
  const { id: taskId, serviceId, service } = task;
  const stack = service.labels[STACK_LABEL];
  return { taskId, serviceId, service: service.name, stack, replica: replicaNumber(task) };
}

/** Whether this log matches the `stack` and `names` filters of a search. */
export function selectsLog({ stack, names }: LogSearch, origin: LogOrigin): boolean {
  const matchesName = (name: string): boolean =>
    name === origin.service ||
    (name.length >= SHORT_ID_LENGTH &&
      (origin.serviceId.startsWith(name) || origin.taskId.startsWith(name)));
  return (stack === undefined || stack === origin.stack) && (names?.some(matchesName) ?? true);
}
