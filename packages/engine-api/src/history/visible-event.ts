import type { Caller, View } from "@waggle/swarm-state";
import { grantedSinceMs, isStackUser, seesStack } from "@waggle/swarm-state/internal";
import { canAccessStack } from "../access/access.ts";
import { redactError } from "../access/redact-messages.ts";
import type { SwarmEvent } from "./swarm-event.ts";

/** The attributes that quote the error of a task. */
const ERRORS = ["error", "restarts.error"];

/** The event as the caller sees it. `undefined` if it is hidden. */
export function visibleEvent(
  view: View,
  caller: Caller | undefined,
  event: SwarmEvent,
): SwarmEvent | undefined {
  if (isStackUser(caller) && !concerns(view, caller, event)) return undefined;
  if (event.type !== "task" || canAccessStack(caller, event.stack)) return event;
  const attributes = Object.entries(event.attributes).map(
    ([name, value]) => [name, ERRORS.includes(name) ? redactError(value) : value] as const,
  );
  return { ...event, attributes: Object.fromEntries(attributes) };
}

/** Whether the event is about a node, the user's own action, or the user's time in a stack. */
function concerns(view: View, caller: Caller, event: SwarmEvent): boolean {
  const { type, id, stack, attributes, timeUs, taskCreatedAtMs } = event;
  if (type === "node") return true;
  const user = view.byName("user", caller.name);
  const atMs = Math.ceil(timeUs / 1_000);
  if (type === "user") return id === caller.name && atMs >= (user?.createdAtMs ?? 0);
  if (stack === undefined || !seesStack(caller, stack)) return false;
  if ((taskCreatedAtMs ?? atMs) >= grantedSinceMs(user, caller, stack)) return true;
  return view.get("service", attributes["service.id"] ?? id) !== undefined;
}
