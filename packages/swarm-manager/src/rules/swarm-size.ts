// Refuses services and stacks beyond the limits of a swarm. Existing ones can always change.
import type { View } from "@waggle/swarm-state";
import { precondition } from "../errors.ts";
import { SERVICES_MAX, STACKS_MAX } from "./limits.ts";
import { findStack } from "./stack-members.ts";

/** @throws ControlError `failed-precondition` if the swarm cannot have those that are new. */
export function requireCapacityForServices(view: View, names: readonly string[]): void {
  const added = names.filter((name) => view.byName("service", name) === undefined).length;
  const total = view.count("service") + added;
  if (added === 0 || total <= SERVICES_MAX) return;
  throw precondition(
    `a swarm has at most ${SERVICES_MAX} services, and this one would have ${total}. Remove unused ones. Nothing changed.`,
  );
}

/** @throws ControlError `failed-precondition` if the stack is new, and the swarm is full. */
export function requireCapacityForStack(view: View, name: string): void {
  if (view.count("stack") < STACKS_MAX || findStack(view, name) !== undefined) return;
  throw precondition(
    `a swarm has at most ${STACKS_MAX} stacks. Remove unused ones. Nothing changed.`,
  );
}
