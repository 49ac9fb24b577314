// What the page offers to its user. The manager checks each request itself.
import { signal } from "@preact/signals";
import type { LiveMessage } from "@waggle/node/dashboard";

/** Absent: an administrator, with the token of the swarm. */
export const caller = signal<Extract<LiveMessage, { type: "hello" }>["caller"]>(undefined);

export function isAdmin(): boolean {
  return (caller.value?.role ?? "admin") === "admin";
}

/** Whether the user may change the services of this stack, read their output, and run commands in them. */
export function mayDeploy(stack: string | undefined): boolean {
  return (
    isAdmin() || (caller.value?.role === "deploy" && caller.value.stacks.includes(stack ?? ""))
  );
}
