// Decides which controls the page shows. The manager still authorizes each request.
import { type Signal, signal } from "@preact/signals";
import type { LiveMessage } from "@waggle/node/internal/dashboard";

type Hello = Extract<LiveMessage, { type: "hello" }>;

/** The current user. Absent for an administrator who uses the swarm token. */
export const caller: Signal<Hello["caller"]> = signal(undefined);

export function isAdmin(): boolean {
  return (caller.value?.role ?? "admin") === "admin";
}

/**
 * Whether the user may change the services of this stack, read their output, and run commands in
 * them.
 */
export function mayDeploy(stack = ""): boolean {
  const matches = (entry: string): boolean =>
    entry.endsWith("*") ? stack.startsWith(entry.slice(0, -1)) : entry === stack;
  return isAdmin() || (caller.value?.role === "deploy" && caller.value.stacks.some(matches));
}
