// Decides which controls the page shows. The manager still authorizes each request.
import { signal } from "@preact/signals";
import type { LiveMessage } from "@waggle/node/dashboard";

/** The current user. Absent for an administrator who uses the swarm token. */
export const caller = signal<Extract<LiveMessage, { type: "hello" }>["caller"]>(undefined);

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
