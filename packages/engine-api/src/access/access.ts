import type { Caller } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";

/**
 * The lowest role that may use a route.
 *
 * - `read`: changes nothing, and answers with no token, key, secret or variable.
 * - `deploy`: concerns one stack, which must be one of the caller's.
 * - `admin`: everything else, and all that reaches the node's Docker Engine.
 */
export type Access = Caller["role"];

const RANKS: Readonly<Record<Access, number>> = { read: 0, deploy: 1, admin: 2 };

/** Whether the caller's role is enough. A request without a caller is from an administrator. */
export function hasAccess(caller: Caller | undefined, access: Access): boolean {
  return caller === undefined || RANKS[caller.role] >= RANKS[access];
}

/** @param what - Completes "may not", e.g. `use GET /swarm/unlockkey`. @throws EngineApiError 403 */
export function requireAccess(caller: Caller | undefined, access: Access, what: string): void {
  if (caller === undefined || hasAccess(caller, access)) return;
  const others = access === "admin" ? "An administrator" : "A user with the role deploy";
  throw new EngineApiError(
    403,
    `user ${caller.name} has the role ${caller.role}, and may not ${what}. Nothing changed. ${others} can do this`,
  );
}
