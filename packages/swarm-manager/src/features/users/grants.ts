// Gives stacks to a user, without the past of their names.
import type { Caller, SwarmStore, Transaction, User, View } from "@waggle/swarm-state";
import { isStackUser, matchesStack, seesStack, STACK_LABEL } from "@waggle/swarm-state/internal";
import { ownsStack } from "../../rules/ownership.ts";
import { GRANT_TIMES_MAX } from "./limits.ts";
import { requireNoRemains } from "./remains.ts";

/** A change of a user's rights. */
export interface Grant {
  /** Absent for a new user. */
  readonly before: User | undefined;
  readonly after: Caller;
  /** Whether the user gets what earlier stacks of these names have left. */
  readonly inherits: boolean;
}

/** Whether the user gains a stack, or the right to deploy it. */
function gains({ before, after }: Grant, stack: string): boolean {
  if (!isStackUser(after) || !seesStack(after, stack)) return false;
  if (before === undefined) return true;
  if (before.role === "admin") return false;
  return after.role === "deploy" ? !ownsStack(before, stack) : !seesStack(before, stack);
}

/** @throws ControlError `failed-precondition` if the user would get the data of a removed stack. */
export function checkGrant(view: View, grant: Grant): void {
  if (grant.inherits || !isStackUser(grant.after)) return;
  requireNoRemains(view, grant.after, (stack) => gains(grant, stack));
}

/**
 * Ends the right to run the uploads of earlier owners. Services and revisions keep their images.
 * Each artifact has its own transaction, because all of them may not fit into one.
 */
export async function forgetUploads(store: SwarmStore, grant: Grant): Promise<void> {
  if (grant.inherits || grant.after.role !== "deploy") return;
  const isGained = (entry: string): boolean => gains(grant, entry);
  const shared = [...store.view().list("artifact")].filter(({ stacks }) => stacks?.some(isGained));
  for (const { id } of shared) {
    await store.update((tx) => {
      const artifact = tx.get("artifact", id);
      const stacks = artifact?.stacks?.filter((entry) => !isGained(entry));
      if (artifact !== undefined) tx.update({ ...artifact, stacks });
    });
  }
}

/** Computes {@link User.addedStacks}. */
export function grantTimes(tx: Transaction, grant: Grant): User["addedStacks"] {
  const { before, after, inherits } = grant;
  const times = new Map<string, number>();
  const add = (name: string, sinceMs: number): void =>
    void times.set(name, Math.min(sinceMs, times.get(name) ?? Infinity));
  const isGranted = (name: string): boolean =>
    after.stacks.some((each) => matchesStack(each, name));
  const earlier = new Map(before?.stacks.map((name) => [name, before.createdAtMs]));
  for (const { name, sinceMs } of before?.addedStacks ?? []) earlier.set(name, sinceMs);
  for (const name of after.stacks) add(name, inherits ? 0 : tx.nowMs);
  for (const [name, sinceMs] of earlier) if (isGranted(name)) add(name, sinceMs);
  // The user joins a running stack, whose tasks are older than the grant.
  for (const { spec, createdAtMs } of tx.listBy("service", "label", STACK_LABEL)) {
    const stack = spec.labels[STACK_LABEL] ?? "";
    if (isGranted(stack)) add(stack, createdAtMs);
  }
  const added = Array.from(times, ([name, sinceMs]) => ({ name, sinceMs }));
  return added.length === 0 ? undefined : added.slice(0, GRANT_TIMES_MAX);
}
