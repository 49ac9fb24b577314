// What one status covers, and what it is computed from.
import type { Annotations, Caller, Service } from "@waggle/swarm-state";
import type { View } from "@waggle/swarm-state";
import { isOneOff, isStackUser, seesStack, STACK_LABEL } from "@waggle/swarm-state/internal";
import type { ManagerView } from "../../control/api.ts";
import { ControlError } from "../../errors.ts";
import type { ExplainContext } from "../../explain/context.ts";
import type { FailingWork } from "../../loop/reconcilers.ts";
import { permissionDenied } from "../../rules/ownership.ts";
import { findStack, hasMembers, membersOf } from "../../rules/stack-members.ts";
import { visibleView } from "../users/view/visible-view.ts";

/** What this manager knows beyond the replicated state. */
interface LiveFacts {
  readonly hasQuorum: boolean;
  /** Why it has no quorum, as the start of a sentence. */
  readonly quorumProblem: string | undefined;
  readonly managers: ReadonlyMap<string, ManagerView>;
  readonly failingWork: readonly FailingWork[];
  readonly isUpdateHeld: boolean;
  /** Whether the node has failed, although no leader could mark it as down. */
  readonly hasFailedUnmarked: (nodeId: string) => boolean;
}

export interface StatusContext extends ExplainContext {
  readonly live: LiveFacts;
  /** Whether the time for the computation has run out. */
  readonly isLate: () => boolean;
}

/** Who asks, and for which stack. */
export interface StatusRequest {
  readonly stack: string | undefined;
  readonly caller: Caller | undefined;
}

export interface Scope {
  /** Present if the request names a stack. */
  readonly stack: string | undefined;
  /** Without one-off commands. */
  readonly services: readonly Service[];
  /** Whether it has all stacks, and the services outside of stacks. */
  readonly isWholeSwarm: boolean;
  readonly role: Caller["role"];
  includes(stack: string): boolean;
}

/** @throws ControlError `not-found`, `permission-denied` */
export function scopeOf(view: View, { stack, caller }: StatusRequest): Scope {
  const role = caller?.role ?? "admin";
  const maySee = (name: string): boolean => seesStack(caller, name);
  if (stack !== undefined) {
    if (caller !== undefined && !maySee(stack)) {
      throw permissionDenied(caller, `see the status of stack ${stack}`);
    }
    if (findStack(view, stack) === undefined && !hasMembers(view, stack)) {
      throw new ControlError("not-found", `stack ${stack} not found`);
    }
  }
  const includes = (name: string): boolean => maySee(name) && name === (stack ?? name);
  const all =
    stack === undefined
      ? [...visibleView(view, caller).list("service")]
      : membersOf(view, "service", stack);
  return {
    stack,
    services: all.filter(({ spec }) => !isOneOff(spec) && includes(stackNameOf(spec))),
    isWholeSwarm: stack === undefined && !isStackUser(caller),
    role,
    includes,
  };
}

/** Empty for a service outside of stacks. */
export function stackNameOf({ labels }: Annotations): string {
  return labels[STACK_LABEL] ?? "";
}
