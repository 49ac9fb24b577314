import type { Task } from "@waggle/swarm-state";
import { requireOwnService } from "../access/access.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import type { Exchange, Reply } from "../http/exchange.ts";
import { booleanParameter, timeParameter } from "../http/query.ts";
import { streamType } from "../logs/encode-lines.ts";
import { type LogSource, type LogStreamOptions, streamLogs } from "../logs/stream-logs.ts";
import { findById, findService, findTask } from "../lookups/objects.ts";
import type { LogsPort } from "../ports.ts";
import type { Router } from "../server/router.ts";

/** Logs of services and tasks. */
export function addLogHandlers(router: Router): void {
  router.on("GET", "/services/:id/logs", "deploy", async (exchange) => {
    const options = logParameters(exchange.query);
    const { service } = await findService(exchange);
    requireOwnService(exchange.caller, "read the logs of", service.spec);
    const control = requireControl(exchange.ports);
    const { tty } = service.spec.task.container;
    const present = (): Promise<readonly Task[]> => control.listTasks({ serviceIds: [service.id] });
    const later = async (): Promise<readonly Task[] | undefined> => {
      const tasks = await present();
      const isThere = await findById(service.id, (id) => control.getService(id));
      return isThere === undefined ? undefined : tasks;
    };
    return stream(exchange, { ...options, tty }, { tasks: await present(), later });
  });
  router.on("GET", "/tasks/:id/logs", "deploy", async (exchange) => {
    const options = logParameters(exchange.query);
    const task = await findTask(exchange);
    requireOwnService(exchange.caller, "read the logs of", task.service);
    const { tty } = task.spec.container;
    return stream(exchange, { ...options, tty }, { tasks: [task], later: undefined });
  });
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

function tailParameter(query: URLSearchParams): number | undefined {
  const text = query.get("tail") ?? "";
  if (text === "" || text === "all") return undefined;
  if (/^-\d+$/.test(text)) throw new EngineApiError(500, "negative tail values not supported");
  if (!/^\d{1,15}$/.test(text)) {
    throw new EngineApiError(500, 'tail value must be a positive integer or "all"');
  }
  return Number(text);
}

export async function stream(
  { ports, response, version }: Exchange,
  options: LogStreamOptions,
  source: LogSource,
  logs: LogsPort = ports.logs,
): Promise<Reply> {
  response.writeHead(200, { "Content-Type": streamType(version, options.tty) }).flushHeaders();
  await streamLogs(response, logs, options, source);
  return { type: "handled" };
}
