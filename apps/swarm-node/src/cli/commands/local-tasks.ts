import { type Client, ClientError, isClientError, type LocalTaskJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import {
  ago,
  type FormatOptions,
  oneLine,
  renderJson,
  renderTable,
  shortId,
} from "../../io/output.ts";

export interface LocalTasks {
  readonly tasks: readonly LocalTaskJson[];
  readonly hostname: string;
}

/**
 * For a request that only managers answer, and that failed with `error`. Returns the node's own tasks with these names, or
 * all of them, if the node is a worker or has no quorum. Otherwise throws `error` again.
 */
export async function localTasksInstead(
  client: Client,
  error: unknown,
  names: readonly string[] | undefined,
  io: CliIo,
): Promise<LocalTasks> {
  if (!isClientError(error) || error.status === 0 || isNotFound(error)) throw error;
  const { Swarm: swarm, Name: hostname } = await client.info();
  if (swarm.ControlAvailable && swarm.AloneSince === undefined) throw error;
  const found = new Map<string, LocalTaskJson>();
  for (const name of names ?? [undefined]) {
    const tasks = await client.tasks.listLocal({ name }).catch(() => Promise.reject(error));
    if (name !== undefined && tasks.length === 0) {
      const message = `this node has no task of ${name}, and cannot ask other nodes. ${error.message}`;
      throw new ClientError(error.code, message, { status: error.status });
    }
    for (const task of tasks) found.set(task.ID, task);
  }
  const why =
    swarm.AloneSince === undefined
      ? "This node is a worker"
      : `This node last reached the managers ${ago(swarm.AloneSince)}`;
  io.err(`${why}, so only its own tasks are shown.\n`);
  return { tasks: [...found.values()], hostname: oneLine(hostname) };
}

export function renderLocalTasks(
  { tasks, hostname }: LocalTasks,
  { format }: FormatOptions,
): string {
  if (format === "json") return renderJson(tasks);
  const sorted = tasks.toSorted(
    (a, b) =>
      a.ServiceName.localeCompare(b.ServiceName) ||
      (a.Slot ?? 0) - (b.Slot ?? 0) ||
      Date.parse(b.Status.Timestamp) - Date.parse(a.Status.Timestamp),
  );
  const rows = sorted.map(({ Status: status, ...task }) => [
    shortId(task.ID),
    `${task.ServiceName}.${task.Slot ?? hostname}`,
    task.Image,
    task.DesiredState,
    `${status.State} ${ago(status.Timestamp)}`,
    // A worker has no `explain`, so this is the only place that says why a task waits.
    status.State === "running"
      ? ""
      : [...new Set([status.Err, status.Message])].filter(Boolean).join("; "),
  ]);
  return renderTable(["ID", "NAME", "IMAGE", "DESIRED", "CURRENT", "MESSAGE"], rows);
}
