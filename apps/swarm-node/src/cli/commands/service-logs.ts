import { InvalidArgumentError } from "commander";
import type {
  Client,
  LogLine,
  LogOptions as ReadOptions,
  ServiceJson,
  TaskJson,
} from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { oneLine, shortId } from "../../io/output.ts";
import { readTime } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { OBJECT_NAME } from "../objects.ts";
import { type LocalTasks, localTasksInstead } from "./task-table.ts";

export interface LogOptions extends FormatOptions {
  readonly follow: boolean;
  readonly tail?: number | "all";
  readonly since?: string;
  readonly timestamps: boolean;
  readonly raw?: boolean;
  /** What stands before each line. Default: replica, task and node. */
  readonly prefixOf?: (writer: Writer) => string;
  /** Whether to print a line. Default: all. */
  readonly includes?: (line: LogLine, writer: Writer) => boolean;
}

/** Who wrote a line. */
export interface Writer {
  readonly service: string;
  /** Tasks of global services have none. */
  readonly replica: number | undefined;
  readonly node: string;
}

interface Source {
  logs(options: ReadOptions): AsyncIterable<LogLine>;
  writerOf(line: LogLine): Promise<Writer>;
}

/** `service logs` */
export function addLogsCommand(service: CliCommand, io: CliIo): void {
  withLogOptions(service.command("logs"))
    .description("print the output of a service's tasks, each line with its replica, task and node")
    .argument("<service>", `${OBJECT_NAME}; or the id of one task`)
    .clientAction((client, name: string, options: LogOptions) =>
      printLogs(client, name, options, io),
    );
}

/** Adds the options of {@link printLogs}. */
export function withLogOptions(command: CliCommand): CliCommand {
  return command
    .flag("-f, --follow", "wait for new output, until Ctrl-C")
    .option("-n, --tail <lines>", "number of lines from the end (default: all)", readTail)
    .option(
      "--since <time>",
      "begin at this time: 10m, 2026-11-22T12:00:00Z, or Unix seconds",
      readTime,
    )
    .flag("-t, --timestamps", "show the time of each line")
    .flag("--raw", "print the lines without replica, task and node")
    .formatOption();
}

function readTail(text: string): number | "all" {
  if (text === "all") return text;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("--tail needs a number or `all`.");
}

/** Prints each line to the stream that its task used. JSON is one object per line, on standard output. */
export async function printLogs(
  client: Client,
  name: string,
  options: LogOptions,
  io: CliIo,
): Promise<void> {
  const { follow, since, tail, timestamps, raw, format } = options;
  const source = await findSource(client, name).catch(async (error: unknown) =>
    localSource(client, name, await localTasksInstead(client, error, [name], io)),
  );
  const writers = new Map<string, Writer>();
  const wanted = { follow, since, tail: tail === "all" ? undefined : tail, signal: io.signal };
  for await (const line of source.logs(wanted)) {
    const writer = writers.get(line.taskId) ?? (await source.writerOf(line));
    writers.set(line.taskId, writer);
    if (options.includes?.(line, writer) === false) continue;
    if (format === "json") {
      io.out(`${JSON.stringify({ ...writer, ...line })}\n`);
      continue;
    }
    const replica = writer.replica === undefined ? "" : `.${writer.replica}`;
    const task =
      options.prefixOf?.(writer) ??
      `${writer.service}${replica}.${shortId(line.taskId)}@${writer.node}`;
    const text = `${timestamps ? `${line.time} ` : ""}${raw === true ? "" : `${task} | `}${line.text}\n`;
    (line.stream === "stderr" ? io.err : io.out)(text);
  }
}

/** As with docker, a name is a service if there is one, and otherwise a task. */
async function findSource(client: Client, name: string): Promise<Source> {
  const { services, tasks } = client;
  let task: TaskJson | undefined;
  const service = await services.inspect(name).catch(async (error: unknown) => {
    if (isNotFound(error)) task = await tasks.inspect(name).catch(() => undefined);
    if (task === undefined) throw error;
    return services.inspect(task.ServiceID);
  });
  return {
    logs: (options) => (task ? tasks.logs(task.ID, options) : services.logs(service.ID, options)),
    writerOf: (line) => findWriter(client, service, line),
  };
}

function localSource({ tasks }: Client, name: string, { hostname }: LocalTasks): Source {
  return {
    logs: (options) => tasks.localLogs(name, options),
    writerOf: async ({ taskId }) => {
      const [task] = await tasks.listLocal({ name: taskId });
      return { service: task?.ServiceName ?? name, replica: task?.Slot, node: hostname };
    },
  };
}

/** The task or its node may be gone. The line is printed anyway. */
async function findWriter(
  { tasks, nodes }: Client,
  service: ServiceJson,
  { taskId, nodeId }: { readonly taskId: string; readonly nodeId: string },
): Promise<Writer> {
  const [task, node] = await Promise.all([
    tasks.inspect(taskId).catch(() => undefined),
    nodes.inspect(nodeId).catch(() => undefined),
  ]);
  const hostname = oneLine(node?.Description.Hostname ?? shortId(nodeId));
  return { service: service.Spec.Name, replica: task?.Slot, node: hostname };
}
