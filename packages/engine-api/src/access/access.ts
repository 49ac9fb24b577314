import type { Annotations, Caller } from "@waggle/swarm-state";
import { matchesStack, STACK_LABEL } from "@waggle/swarm-state/internal";
import { EngineApiError } from "../errors.ts";

/**
 * The lowest role that may use a handler.
 *
 * - `read`: changes nothing, and responds with no token, key, secret or variable.
 * - `deploy`: concerns one stack, which must be one of the caller's.
 * - `admin`: everything else, and all that reaches the node's Docker Engine.
 */
export type Access = Caller["role"];

const RANKS: Readonly<Record<Access, number>> = { read: 0, deploy: 1, admin: 2 };

/** Whether the caller's role is enough. A request without a caller is from an administrator. */
function hasAccess(caller: Caller | undefined, access: Access): boolean {
  return caller === undefined || RANKS[caller.role] >= RANKS[access];
}

/**
 * Requires the caller to have at least this role.
 *
 * @throws EngineApiError 403, see {@link accessDenied}.
 */
export function requireAccess(caller: Caller | undefined, access: Access, what: string): void {
  if (caller !== undefined && !hasAccess(caller, access)) throw accessDenied(caller, access, what);
}

/**
 * Creates the error for a denied request.
 * @param what - The action, which follows "may not" in the message, e.g.
 *   `use GET /swarm/unlockkey`.
 */
export function accessDenied(caller: Caller, access: Access, what: string): EngineApiError {
  const others = access === "admin" ? "An administrator" : "A user with the role deploy";
  return new EngineApiError(
    403,
    `user ${caller.name} has the role ${caller.role}, and may not ${what}. Nothing changed. ${others} can do this`,
  );
}

/** Whether the caller has fewer rights than an administrator. */
export function isRestricted(caller: Caller | undefined): caller is Caller {
  return !hasAccess(caller, "admin");
}

/** Whether the caller may see everything of a stack. `undefined` stands for objects without one. */
export function canAccessStack(caller: Caller | undefined, stack: string | undefined): boolean {
  if (!isRestricted(caller)) return true;
  return (
    caller.role === "deploy" &&
    stack !== undefined &&
    caller.stacks.some((each) => matchesStack(each, stack))
  );
}

/**
 * Requires the service to be in one of the caller's stacks.
 * @param what - The action, between "may not" and the service name in the message.
 * @throws EngineApiError 403
 */
export function requireOwnService(
  caller: Caller | undefined,
  what: string,
  { name, labels }: Annotations,
): void {
  const stack = labels[STACK_LABEL];
  if (canAccessStack(caller, stack)) return;
  const owner = stack === undefined ? "no stack" : `stack ${stack}`;
  throw notOwned(caller, `${what} service ${name}, which belongs to ${owner}`);
}

/**
 * Requires the stack to be one of the caller's.
 * @param what - The action, between "may not" and the stack name in the message.
 * @throws EngineApiError 403
 */
export function requireOwnStack(caller: Caller | undefined, what: string, stack: string): void {
  if (canAccessStack(caller, stack)) return;
  throw notOwned(caller, `${what} stack ${stack}`);
}

/**
 * Rejects an upload early if the leader would refuse it. The leader's check is authoritative.
 * @throws EngineApiError 403
 */
export function requireOwnVolume(caller: Caller | undefined, name: string): void {
  const stacks = Array.from(name.matchAll(/_/g), ({ index }) => name.slice(0, index));
  if (!isRestricted(caller) || stacks.some((stack) => canAccessStack(caller, stack))) return;
  throw notOwned(caller, `import volume ${name}, which is outside of the user's stacks`);
}

function notOwned(caller: Caller | undefined, action: string): EngineApiError {
  const message = `user ${caller?.name} may not ${action}. Nothing changed. An administrator can do this`;
  return new EngineApiError(403, message);
}
