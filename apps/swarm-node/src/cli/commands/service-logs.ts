import { type Command, InvalidArgumentError } from "commander";
import type {
  Client,
  FoundLineJson,
  LogLine,
  LogOptions as ReadOptions,
  ServiceJson,
  TaskJson,
} from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine, shortId } from "../../io/output.ts";
import { readTime } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { OBJECT_NAME } from "../objects.ts";
import { isSearch, printRemoved, printSearch } from "./retained-logs.ts";
import { type LogOptions, printLogEntries } from "./log-output.ts";
import { type LocalTasks, fallBackToLocalTasks } from "./task-table.ts";

/** The service, replica and node that a log line came from. */
type LineOrigin = Pick<FoundLineJson, "service" | "replica" | "node">;

interface Source {
  /** The name to search for. Absent if only this node's own tasks can be read. */
  readonly name?: string | undefined;
  logs(options: ReadOptions): AsyncIterable<LogLine>;
  findOrigin(line: LogLine): Promise<LineOrigin>;
}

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
  const source = await findSource(client, name, options).catch(async (error: unknown) =>
    localSource(client, name, await fallBackToLocalTasks(client, error, [name], io)),
  );
  const result =
    source.name === undefined
      ? "unsupported"
      : await printSearch(client, { names: [source.name] }, options, io);
  if (result === "unsupported") {
    await printLogEntries(readCurrentLogs(source, options, io), options, io);
  }
}

/**
 * Reads the logs of current tasks through Docker's endpoints, which support neither removed tasks
 * nor search.
 */
async function* readCurrentLogs(source: Source, options: LogOptions, { signal }: CliIo) {
  const { follow, since, tail, grep = "" } = options;
  const writers = new Map<string, LineOrigin>();
  for await (const line of source.logs({
    follow,
    since,
    tail: tail === "all" ? undefined : tail,
    signal,
  })) {
    const writer = writers.get(line.taskId) ?? (await source.findOrigin(line));
    writers.set(line.taskId, writer);
    if (line.text.includes(grep)) yield { ...writer, ...line };
  }
}

/** As with docker, a name is a service if there is one, and otherwise a task. */
async function findSource(client: Client, name: string, wanted: LogOptions): Promise<Source> {
  const { services, tasks } = client;
  let task: TaskJson | undefined;
  const service = await services.inspect(name).catch(async (error: unknown) => {
    if (isNotFound(error)) task = await tasks.inspect(name).catch(() => undefined);
    if (task === undefined) throw error;
    return services.inspect(task.ServiceID);
  });
  return {
    name: task?.ID ?? (isSearch(wanted) ? service.Spec.Name : service.ID),
    logs: (options) => (task ? tasks.logs(task.ID, options) : services.logs(service.ID, options)),
    findOrigin: (line) => findLineOrigin(client, service, line),
  };
}

function localSource({ tasks }: Client, name: string, { hostname }: LocalTasks): Source {
  return {
    logs: (options) => tasks.localLogs(name, options),
    findOrigin: async ({ taskId }) => {
      const [task] = await tasks.listLocal({ name: taskId });
      return { service: task?.ServiceName ?? name, replica: task?.Slot, node: hostname };
    },
  };
}

/**
 * Looks up the origin of a log line. Tolerates a removed task or node, so that the line is still
 * printed.
 */
async function findLineOrigin(
  { tasks, nodes }: Client,
  service: ServiceJson,
  { taskId, nodeId }: { readonly taskId: string; readonly nodeId: string },
): Promise<LineOrigin> {
  const [task, node] = await Promise.all([
    tasks.inspect(taskId).catch(() => undefined),
    nodes.inspect(nodeId).catch(() => undefined),
  ]);
  const hostname = oneLine(node?.Description.Hostname ?? shortId(nodeId));
  return { service: service.Spec.Name, replica: task?.Slot, node: hostname };
}
