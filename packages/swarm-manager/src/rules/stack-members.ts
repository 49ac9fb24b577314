import type {
  Deployment,
  ObjectOf,
  RevisionSpec,
  Stack,
  StackService,
  View,
} from "@waggle/swarm-state";
import { isOneOff, STACK_LABEL } from "@waggle/swarm-state/internal";
import { ControlError } from "../errors.ts";
import { requireObject } from "../require.ts";

export type FileKind = "secret" | "config";
export type MemberKind = "service" | "network" | FileKind;

export const FILE_KINDS: readonly FileKind[] = ["secret", "config"];
/** The kinds of objects in a stack, in the order in which they can be removed. */
export const MEMBER_KINDS: readonly MemberKind[] = ["service", "network", ...FILE_KINDS];

/**
 * Marks the secrets and configs that the managers delete when they are unused. Its value is the
 * name in the spec.
 */
export const FILE_LABEL = "waggle.stack.file";

/** The objects with the label of the stack. */
export function membersOf<K extends MemberKind>(view: View, kind: K, stack: string): ObjectOf<K>[] {
  return [...view.listBy(kind, "label", `${STACK_LABEL}=${stack}`)];
}

/**
 * The services of the stack that deployments write and remove. One-off commands are not among them.
 */
export function deployedServices(view: View, stack: string): ObjectOf<"service">[] {
  return membersOf(view, "service", stack).filter(({ spec }) => !isOneOff(spec));
}

export function hasMembers(view: View, stack: string): boolean {
  return MEMBER_KINDS.some((kind) => view.countBy(kind, "label", `${STACK_LABEL}=${stack}`) > 0);
}

/** Whether the stack has revisions, or objects with its label. */
export function stackExists(view: View, name: string): boolean {
  return findStack(view, name) !== undefined || hasMembers(view, name);
}

/** Whether the stack has services or is getting its first ones, and is not being removed. */
export function isRunningStack(view: View, name: string): boolean {
  const stack = findStack(view, name);
  if (stack?.isRemoving === true) return false;
  const hasServices = view.countBy("service", "label", `${STACK_LABEL}=${name}`) > 0;
  return hasServices || stack?.deployment.state === "deploying";
}

/** Finds a stack by exact name. Unlike other names, it is also a label value, so case matters. */
export function findStack(view: View, name: string): Stack | undefined {
  const stack = view.byName("stack", name);
  return stack?.name === name ? stack : undefined;
}

/** Returns a stack by name. @throws ControlError `not-found` */
export function requireStack(view: View, name: string): Stack {
  const stack = findStack(view, name);
  if (stack !== undefined) return stack;
  const why = hasMembers(view, name)
    ? "has no revisions: `swarm-node deploy` has not deployed it"
    : "not found";
  throw new ControlError("not-found", `stack ${name} ${why}`);
}

/** The retained deployments of a stack, oldest first. */
export function deploymentsOf({ history, deployment }: Stack): readonly Deployment[] {
  return [...history, deployment];
}

export function lastGoodOf(deployments: readonly Deployment[]): Deployment | undefined {
  return deployments.findLast(({ state }) => state === "deployed");
}

export function contentOf(view: View, { revisionId }: Deployment): RevisionSpec {
  return requireObject(view, "revision", revisionId).spec;
}

/** The direct and indirect dependencies of a service. */
export function dependenciesOf(services: readonly StackService[], name: string): Set<string> {
  const found = new Set([name]);
  // Each service is listed after its dependencies.
  for (const { spec, dependsOn } of services.toReversed()) {
    if (found.has(spec.name)) for (const { service } of dependsOn) found.add(service);
  }
  found.delete(name);
  return found;
}
