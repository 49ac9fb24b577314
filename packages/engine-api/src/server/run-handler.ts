import { requireAccess } from "../access/access.ts";
import { isMutatingRequest, recordRequest, type RequestLog } from "../control/audit.ts";
import { portsFor } from "../control/caller-ports.ts";
import { registryLookupOf } from "../engine/registry-lookup.ts";
import { toApiError } from "../errors.ts";
import type { Exchange, Reply } from "../http/exchange.ts";
import type { DeclaredHandler } from "./router.ts";

/** Runs a handler with the caller's rights, and logs the request for auditing. */
export async function runHandler(
  { method, path, access, handler, action = `use ${method} ${path}` }: DeclaredHandler,
  given: Exchange,
  log: RequestLog,
): Promise<Reply> {
  const { caller, request } = given;
  if (caller === undefined) return handler(given);
  const lookupEngine = () => given.ports.engine?.();
  const ports = portsFor(given.ports, caller, registryLookupOf(given.ports));
  const exchange = { ...given, ports, lookupEngine };
  const isLogged = access !== "read" || isMutatingRequest(request);
  try {
    requireAccess(caller, access, action);
    if (access === "admin") recordRequest(exchange);
    const reply = await handler(exchange);
    if (isLogged) log.answered(exchange, reply);
    return reply;
  } catch (thrown) {
    const error = toApiError(thrown);
    if (error.status === 403) log.refused(exchange, error);
    else if (isLogged) log.failed(exchange, error);
    throw error;
  }
}
