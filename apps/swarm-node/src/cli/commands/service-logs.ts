import { type Command, InvalidArgumentError } from "commander";
import type { Client, LocalTaskJson, TaskJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import { readTime } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { OBJECT_NAME } from "../objects.ts";
import { isSearch, printRemoved, printSearch } from "./retained-logs.ts";
import { type LogOptions, printLogEntries } from "./log-output.ts";
import { type LocalTasks, fallBackToLocalTasks } from "./task-table.ts";

/** `service logs` */
export function addLogsCommand(service: CliCommand, io: CliIo): void {
  withLogOptions(service.command("logs"))
    .description("show a service's logs, each line prefixed with its replica, task and node")
    .argument("<service>", `${OBJECT_NAME}; or a task ID`)
    .clientAction((client, name: string, options: LogOptions, command: Command) =>
      printLogs(client, name, options, io).catch(async (error: unknown) => {
        if (!isNotFound(error) || !(await printRemoved(client, { name, command }, options, io))) {
          throw error;
        }
      }),
    );
}

/** Adds the options of {@link printLogs}. */
export function withLogOptions(command: CliCommand): CliCommand {
  return command
    .flag("-f, --follow", "follow log output until Ctrl-C")
    .option("-n, --tail <lines>", "number of lines to show from the end (default: all)", readTail)
    .option(
      "--since <time>",
      "show logs since this time: 10m, 2d, 2026-11-22T12:00:00Z, or Unix seconds",
      readTime,
    )
    .option(
      "--grep <text>",
      "show only lines that contain this exact text; the search runs on the nodes",
    )
    .flag("-t, --timestamps", "show timestamps")
    .flag("--raw", "omit the replica, task and node prefix")
    .formatOption();
}

function readTail(text: string): number | "all" {
  if (text === "all") return text;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("--tail needs a number or `all`.");
}

/** Prints the output of a service or a task. */
export async function printLogs(
  client: Client,
  name: string,
  options: LogOptions,
  io: CliIo,
): Promise<void> {
  let searched: string;
  try {
    searched = await findSearchName(client, name, options);
  } catch (error) {
    const local = await fallBackToLocalTasks(client, error, [name], io);
    await printLogEntries(readLocalLogs(client, { ...local, name }, options, io), options, io);
    return;
  }
  await printSearch(client, { names: [searched] }, options, io);
}

/** As with docker, a name is a service if there is one, and otherwise a task. */
async function findSearchName(client: Client, name: string, wanted: LogOptions): Promise<string> {
  const { services, tasks } = client;
  let task: TaskJson | undefined;
  const service = await services.inspect(name).catch(async (error: unknown) => {
    if (isNotFound(error)) task = await tasks.inspect(name).catch(() => undefined);
    if (task === undefined) throw error;
    return services.inspect(task.ServiceID);
  });
  return task?.ID ?? (isSearch(wanted) ? service.Spec.Name : service.ID);
}

/** Reads the logs of this node's own tasks, which needs no manager. */
async function* readLocalLogs(
  { tasks }: Client,
  { name, hostname }: LocalTasks & { readonly name: string },
  { follow, since, tail, grep = "" }: LogOptions,
  { signal }: CliIo,
) {
  const writers = new Map<string, Promise<LocalTaskJson[]>>();
  const options = { follow, since, tail: tail === "all" ? undefined : tail, signal };
  for await (const line of tasks.localLogs(name, options)) {
    const [task] = await writers.getOrInsertComputed(line.taskId, (id) =>
      tasks.listLocal({ name: id }),
    );
    const origin = { service: task?.ServiceName ?? name, replica: task?.Slot, node: hostname };
    if (line.text.includes(grep)) yield { ...origin, ...line };
  }
}
