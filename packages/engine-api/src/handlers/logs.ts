import { endpoints } from "@waggle/client/internal/endpoints";
import type { ControlApi } from "@waggle/swarm-manager";
import { hasEnded, type Task } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { requireOwnService, requireOwnStack } from "../access/access.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import type { Exchange, HandledReply } from "../http/exchange.ts";
import { booleanParameter, timeParameter } from "../http/query.ts";
import { STACK_LOG_TASKS_MAX } from "../limits.ts";
import { streamType } from "../logs/encode-lines.ts";
import { maskedLogs } from "../logs/masked-logs.ts";
import { type LogSource, type LogStreamOptions, streamLogs } from "../logs/stream-logs.ts";
import { findById, findService, findTask } from "../lookups/objects.ts";
import type { LogsPort } from "../ports.ts";
import type { Router } from "../server/router.ts";

/**
 * Registers the log handlers for services, tasks and stacks. Stack logs are not part of Docker's
 * API.
 */
export function addLogHandlers(router: Router): void {
  router.on("GET", "/services/:id/logs", "deploy", async (exchange) => {
    const options = logParameters(exchange.query);
    const { service } = await findService(exchange);
    requireOwnService(exchange.caller, "read the logs of", service.spec);
    const control = requireControl(exchange.ports);
    const { tty } = service.spec.task.container;
    const listTasks = (): Promise<readonly Task[]> =>
      control.listTasks({ serviceIds: [service.id] });
    const listCurrentTasks = async (): Promise<readonly Task[] | undefined> => {
      const tasks = await listTasks();
      const exists = await findById(service.id, (id) => control.getService(id));
      return exists === undefined ? undefined : tasks;
    };
    return stream(exchange, { ...options, tty }, { tasks: await listTasks(), listCurrentTasks });
  });
  router.on("GET", "/tasks/:id/logs", "deploy", async (exchange) => {
    const options = logParameters(exchange.query);
    const task = await findTask(exchange);
    requireOwnService(exchange.caller, "read the logs of", task.service);
    const { tty } = task.spec.container;
    const { ports, query } = exchange;
    const isMasked = booleanParameter(query, "masked");
    const logs = isMasked ? maskedLogs(ports.logs, requireControl(ports)) : ports.logs;
    const source = { tasks: [task], listCurrentTasks: undefined };
    return stream(exchange, { ...options, tty }, source, logs);
  });
  router.serve(endpoints.getStackLogs, "deploy", streamStack);
}

/**
 * One stream for all tasks with the stack's label. It has frames, also for tasks with a terminal.
 */
async function streamStack(
  exchange: ExchangeFor<"getStackLogs">,
): Promise<ReplyFor<"getStackLogs">> {
  const options = logParameters(exchange.query);
  const { id: name } = exchange.params;
  requireOwnStack(exchange.caller, "read the logs of", name);
  const control = requireControl(exchange.ports);
  const first = await listStackTasks(control, name);
  if (first === undefined) throw new EngineApiError(404, `stack ${name} has no services`);
  const leftOut = new Set(
    first.length > STACK_LOG_TASKS_MAX ? first.filter(hasEnded).map(({ id }) => id) : [],
  );
  if (first.length - leftOut.size > STACK_LOG_TASKS_MAX) {
    throw new EngineApiError(
      400,
      `stack ${name} has more than ${STACK_LOG_TASKS_MAX} tasks: read the logs of one service`,
    );
  }
  const isIncluded = ({ id }: Task): boolean => !leftOut.has(id);
  const listCurrentTasks = async () => (await listStackTasks(control, name))?.filter(isIncluded);
  return stream(
    exchange,
    { ...options, tty: false },
    { tasks: first.filter(isIncluded), listCurrentTasks },
  );
}

/** The tasks with the stack's label. `undefined` if neither a task nor a service has it. */
export async function listStackTasks(
  control: ControlApi,
  stack: string,
): Promise<readonly Task[] | undefined> {
  const selection = { labels: [`${STACK_LABEL}=${stack}`] };
  const tasks = await control.listTasks(selection);
  const exists = tasks.length > 0 || (await control.listServices(selection)).length > 0;
  return exists ? tasks : undefined;
}

export function logParameters(query: URLSearchParams): Omit<LogStreamOptions, "tty"> {
  const stdout = booleanParameter(query, "stdout");
  const stderr = booleanParameter(query, "stderr");
  if (!stdout && !stderr) {
    throw new EngineApiError(500, "Bad parameters: you must choose at least one stream");
  }
  return {
    stdout,
    stderr,
    follow: booleanParameter(query, "follow"),
    timestamps: booleanParameter(query, "timestamps"),
    details: booleanParameter(query, "details"),
    tail: tailParameter(query),
    sinceMs: timeParameter(query, "since"),
  };
}

export function tailParameter(query: URLSearchParams): number | undefined {
  const text = query.get("tail") ?? "";
  if (text === "" || text === "all") return undefined;
  if (/^-\d+$/.test(text)) throw new EngineApiError(500, "negative tail values not supported");
  if (!/^\d{1,15}$/.test(text)) {
    throw new EngineApiError(500, 'tail value must be a positive integer or "all"');
  }
  return Number(text);
}

export async function stream(
  { ports, query, request, response, version }: Exchange,
  options: LogStreamOptions,
  source: LogSource,
  logs: LogsPort = ports.logs,
): Promise<HandledReply> {
  response.writeHead(200, { "Content-Type": streamType(version, options.tty) }).flushHeaders();
  // Programs would take a notice for a line of the task, so they get one only if they ask.
  const notices =
    booleanParameter(query, "notices") ||
    request.headers["user-agent"]?.startsWith("Docker-Client/") === true;
  await streamLogs(response, logs, { ...options, notices }, source);
  return { type: "handled" };
}
