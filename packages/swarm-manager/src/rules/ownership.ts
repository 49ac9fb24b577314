import { type Annotations, type Caller, type View, volumeNamed } from "@waggle/swarm-state";
import { matchesStack, STACK_LABEL } from "@waggle/swarm-state/internal";
import { ControlError } from "../errors.ts";
import { volumeOfAside } from "./set-aside-volumes.ts";
import { hasMembers } from "./stack-members.ts";

/** The state that a user's write is checked against. */
export interface AccessScope {
  readonly view: View;
  readonly caller: Caller;
}

/**
 * Whether the caller is subject to the access rules, which applies to every role except `admin`. A
 * request without a caller is from an administrator.
 */
export function isRestricted(caller: Caller | undefined): caller is Caller {
  return caller !== undefined && caller.role !== "admin";
}

/**
 * Creates a permission error.
 *
 * @param what - Completes "may not".
 * @param instead - Something that the user can do, as a sentence.
 */
export function permissionDenied({ name }: Caller, what: string, instead?: string): ControlError {
  const advice =
    instead === undefined ? "An administrator can do this" : `${instead}, or ask an administrator`;
  return new ControlError(
    "permission-denied",
    `user ${name} may not ${what}. Nothing changed. ${advice}`,
  );
}

export function ownsStack({ role, stacks }: Caller, stack: string | undefined): boolean {
  return (
    role === "deploy" && stack !== undefined && stacks.some((each) => matchesStack(each, stack))
  );
}

export function owns(caller: Caller, { labels }: Annotations): boolean {
  return ownsStack(caller, labels[STACK_LABEL]);
}

/** Names an object's owner, such as `stack shop`. */
export function ownerText({ labels }: Annotations): string {
  const stack = labels[STACK_LABEL];
  return stack === undefined ? "no stack" : `stack ${stack}`;
}

/** Checks that the caller may deploy the stack. @throws ControlError `permission-denied` */
export function requireStackAccess(caller: Caller | undefined, stack: string): void {
  if (!isRestricted(caller) || ownsStack(caller, stack)) return;
  throw permissionDenied(
    caller,
    `change stack ${stack}, only ${caller.stacks.join(", ") || "none"}`,
  );
}

/**
 * Checks that the caller owns the object.
 *
 * @param action - Such as `remove secret`.
 * @throws ControlError `permission-denied`
 */
export function requireOwner(caller: Caller | undefined, action: string, spec: Annotations): void {
  if (!isRestricted(caller) || owns(caller, spec)) return;
  throw permissionDenied(caller, `${action} ${spec.name}, which belongs to ${ownerText(spec)}`);
}

/**
 * Finds the stack that owns a name. A stack owns the names that begin with its own and `_`. But
 * `a_b_c` is a name of stack `a_b`, not of `a`, if that stack exists or a user has it.
 */
export function stackOfName({ view, caller }: AccessScope, name: string): string | undefined {
  for (let at = name.lastIndexOf("_"); at > 0; at = name.lastIndexOf("_", at - 1)) {
    const stack = name.slice(0, at);
    if (caller.stacks.some((each) => matchesStack(each, stack)) || isKnownStack(view, stack)) {
      return stack;
    }
  }
  return undefined;
}

/** The stack of a volume: the owner in its pin or its label, or else the owner of its name. */
export function stackOfVolume(scope: AccessScope, name: string): string | undefined {
  const pin = volumeNamed(scope.view, name);
  if (pin?.owner !== undefined) return pin.owner;
  for (const { description } of scope.view.listBy("node", "volume", name)) {
    const stack = description?.engine.volumes?.items.find((each) => each.name === name)?.stack;
    if (stack !== undefined) return stack;
  }
  const original = volumeOfAside(name);
  if (original !== undefined) return stackOfVolume(scope, original);
  return stackOfName(scope, pin?.replica?.service ?? name);
}

/** Why the user may not take a name. */
export function whyForeignName(scope: AccessScope, name: string): string | undefined {
  const stack = stackOfName(scope, name);
  if (stack === undefined) {
    return `does not begin with ${scope.caller.stacks.map((own) => `${own}_`).join(" or ")}`;
  }
  return ownsStack(scope.caller, stack) ? undefined : `is a name of stack ${stack}`;
}

/** Whether a stack of this name is known, ignoring case, as object names do. */
export function isKnownStack(view: View, name: string): boolean {
  const lower = name.toLowerCase();
  return (
    view.byName("stack", name) !== undefined ||
    hasMembers(view, name) ||
    hasMembers(view, lower) ||
    [...view.list("user")].some(({ stacks }) =>
      stacks.some((each) => matchesStack(each.toLowerCase(), lower)),
    )
  );
}
