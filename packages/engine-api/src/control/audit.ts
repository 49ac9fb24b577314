import type { IncomingMessage } from "node:http";
import type { Task } from "@waggle/swarm-state";
import { taskName } from "@waggle/swarm-state/internal";
import type { EngineApiError } from "../errors.ts";
import { truncateForEvent } from "../history/swarm-event.ts";
import type { Exchange, Reply } from "../http/exchange.ts";
import { RECORDED_REFUSALS_MAX, RECORDED_REFUSALS_MS } from "../limits.ts";
import type { EnginePorts } from "../ports.ts";
import { requireControl } from "./control.ts";

type AuditContext = Pick<Exchange, "ports" | "caller" | "request">;

/**
 * Formats a request for the log. Omits the query, which can contain build arguments and other
 * secrets.
 */
function requestText({ method = "", url = "" }: IncomingMessage): string {
  return truncateForEvent(`${method} ${url.replace(/\?.*/s, "").replace(/^\/v[\d.]+\//, "/")}`);
}

export function isMutatingRequest({ method }: IncomingMessage): boolean {
  return method !== "GET" && method !== "HEAD";
}

/**
 * Records an audit event if possible. Without a leader the request continues, and its log line is
 * the only record.
 */
function tryToRecord(
  { ports, request }: AuditContext,
  name: string,
  more?: Record<string, string>,
): void {
  const action = { name, attributes: { request: requestText(request), ...more } };
  ports
    .control()
    ?.recordAction({ action })
    .catch(() => undefined);
}

const recorded = new WeakSet<IncomingMessage>();

/**
 * Records an audit event for a request that may cause no event itself, such as a change in the
 * Docker Engine.
 */
export function recordRequest(exchange: AuditContext): void {
  const { caller, request } = exchange;
  if (caller === undefined || !isMutatingRequest(request) || recorded.has(request)) return;
  recorded.add(request);
  tryToRecord(exchange, "request");
}

/**
 * Authorizes access to a task. The leader checks the user's rights and records an audit event.
 *
 * @throws ControlError
 */
export async function authorizeTaskAccess(
  { ports, caller, request }: AuditContext,
  name: "exec" | "copy" | "port-forward",
  task: Task,
  more?: Record<string, string>,
): Promise<void> {
  if (caller === undefined) return;
  const attributes = {
    request: requestText(request),
    "task.name": taskName(task),
    "task.id": task.id,
    ...more,
  };
  await requireControl(ports).recordAction({ action: { name, attributes }, taskId: task.id });
}

/** Writes the requests of users to the node's log, and their refusals to the events too. */
export class RequestLog {
  readonly #ports: EnginePorts;
  /** Denied requests per user since `#countedSinceMs`. */
  readonly #refusals = new Map<string, number>();
  #countedSinceMs = -Infinity;

  constructor(ports: EnginePorts) {
    this.#ports = ports;
  }

  answered(exchange: AuditContext & Pick<Exchange, "response">, reply: Reply): void {
    const status = "status" in reply ? reply.status : exchange.response.statusCode;
    // The path of a create request does not identify the new object, so log its id.
    const { ID, Id } =
      reply.type === "json" && status === 201 ? (reply.body as { ID?: string; Id?: string }) : {};
    this.#write(exchange, { status, created: ID ?? Id });
  }

  /** Logs a failed request with only its status, because the error message can quote the body. */
  failed(exchange: AuditContext, { status }: EngineApiError): void {
    this.#write(exchange, { status });
  }

  refused(exchange: AuditContext, { status, message }: EngineApiError): void {
    const count = this.#count(exchange.caller?.name ?? "");
    if (count > RECORDED_REFUSALS_MAX) return;
    const notice =
      count < RECORDED_REFUSALS_MAX
        ? {}
        : { notice: "further refusals of this user are not recorded for up to a minute" };
    const more = { reason: truncateForEvent(message), ...notice };
    this.#write(exchange, { status, ...more });
    tryToRecord(exchange, "refuse", more);
  }

  #write(
    { caller, request }: AuditContext,
    result: { readonly status: number } & Record<string, string | number | undefined>,
  ): void {
    this.#ports.logRequest?.({
      user: caller?.name ?? "",
      request: requestText(request),
      ...result,
    });
  }

  #count(user: string): number {
    const nowMs = this.#ports.now();
    if (Math.abs(nowMs - this.#countedSinceMs) >= RECORDED_REFUSALS_MS) {
      this.#refusals.clear();
      this.#countedSinceMs = nowMs;
    }
    const count = (this.#refusals.get(user) ?? 0) + 1;
    this.#refusals.set(user, count);
    return count;
  }
}
