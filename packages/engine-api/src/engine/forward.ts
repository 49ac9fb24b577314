import { requireAccess } from "../access/access.ts";
import { recordRequest } from "../control/audit.ts";
import { EngineApiError } from "../errors.ts";
import type { Exchange, Reply } from "../http/exchange.ts";
import type { EnginePorts, LocalEngine } from "../ports.ts";
import { proxyUpgrade } from "./proxy-upgrade.ts";
import { proxyRequest } from "./proxy.ts";

/** The action named in the error when a non-administrator tries to reach the Engine. */
export const USE_ENGINE = "use the node's Docker Engine";

/** Returns the node's Docker Engine. @throws EngineApiError 501 if it has none. */
export function requireEngine(ports: EnginePorts): LocalEngine {
  const engine = ports.engine?.();
  if (engine !== undefined) return engine;
  throw new EngineApiError(
    501,
    "this node has no container engine: start Docker Engine on it, or ask another node",
  );
}

/**
 * Forwards the request to the node's Docker Engine. Pass `body` if the request's body was already
 * read.
 * @throws EngineApiError 501 without an Engine, 503 if it does not respond.
 */
export function forwardToEngine(exchange: Exchange, body?: Uint8Array): Promise<Reply> {
  requireAccess(exchange.caller, "admin", USE_ENGINE);
  const engine = requireEngine(exchange.ports);
  recordRequest(exchange);
  const { upgrade } = exchange;
  return upgrade === undefined
    ? proxyRequest(engine, exchange, { body })
    : proxyUpgrade(engine, exchange, upgrade);
}
