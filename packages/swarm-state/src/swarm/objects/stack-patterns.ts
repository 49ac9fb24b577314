// The entries of `Caller.stacks`: names, and patterns such as `shop-pr-*`.
import type { Caller, User } from "./user.ts";

/** Whether an entry is a pattern, which is the start of a name and `*`. */
export function isStackPattern(entry: string): boolean {
  return entry.endsWith("*");
}

/**
 * Whether an entry grants a stack. The `*` never matches `_`, which ends the stack's part in the
 * name of a service or volume. A pattern also matches itself.
 */
export function matchesStack(entry: string, stack: string): boolean {
  if (entry === stack) return true;
  if (!isStackPattern(entry)) return false;
  const start = entry.slice(0, -1);
  return stack.startsWith(start) && /^[a-z\d-]+$/i.test(stack.slice(start.length));
}

/** Whether the caller sees only some stacks. The role `read` without stacks sees all. */
export function isStackUser(
  caller: Caller | undefined,
): caller is Caller & { role: "read" | "deploy" } {
  return caller?.role === "deploy" || (caller?.role === "read" && caller.stacks.length > 0);
}

/** Whether the caller sees a stack. `undefined` stands for the objects outside of stacks. */
export function seesStack(caller: Caller | undefined, stack: string | undefined): boolean {
  if (!isStackUser(caller)) return true;
  return stack !== undefined && caller.stacks.some((entry) => matchesStack(entry, stack));
}

/**
 * The time from which a user sees the past of a stack: events, logs and ended tasks. What is older
 * belongs to an earlier stack of that name.
 */
export function grantedSinceMs(user: User | undefined, caller: Caller, stack: string): number {
  const { addedStacks = [], createdAtMs = 0 } = user ?? {};
  const recorded = (name: string): number | undefined =>
    addedStacks.find((each) => each.name === name)?.sinceMs;
  const entries = caller.stacks.filter((entry) => matchesStack(entry, stack));
  return Math.min(
    recorded(stack) ?? Infinity,
    ...entries.map((entry) => recorded(entry) ?? createdAtMs),
  );
}
