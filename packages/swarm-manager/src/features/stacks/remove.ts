import type {
  Config,
  Network,
  Secret,
  Service,
  Stack,
  Transaction,
  View,
} from "@waggle/swarm-state";
import { orTimeout } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../../control/method.ts";
import { requireNetworkUnused } from "../../control/methods/network.ts";
import { ControlError, isControlError, precondition } from "../../errors.ts";
import { CHANGES_PER_TRANSACTION_MAX } from "../../loop/limits.ts";
import { deleteStack } from "./deployments.ts";
import { isManaged, withManagedLabel } from "./files.ts";
import {
  FAILED_TASK_KEPT_MS,
  REMOVAL_WAIT_MS,
  STEPS_PER_TRANSACTION_MAX,
  UNUSED_FILE_AGE_MS,
} from "./limits.ts";
import {
  contentOf,
  deploymentsOf,
  FILE_KINDS,
  findStack,
  hasMembers,
  MEMBER_KINDS,
  membersOf,
  requireStack,
} from "../../rules/stack-members.ts";
import type { Rollout } from "./rollout.ts";
import { dependentsIn } from "./stop-order.ts";

type Context = Pick<ControlContext, "store" | "clock">;

/**
 * Removes the stack, and all that has its label. If its services depend on each other, the
 * reconciler does that, and the call only waits.
 * @throws ControlError `not-found`; `failed-precondition` if others use a part of it, which then
 *   stays, or if it is deployed again meanwhile; `unavailable` if its tasks take too long to stop.
 */
export async function removeStack({ store, clock }: Context, name: string): Promise<void> {
  const isOrdered = await store.update((tx) => beginRemoval(tx, name));
  if (isOrdered) await untilRemoved({ store, clock }, name);
  else {
    // If this is interrupted, the label still finds the rest.
    const deleteMore = (tx: Transaction): boolean => {
      if (findStack(tx, name) !== undefined) throw deployedAgain(name);
      return deleteSome(tx, name);
    };
    while (await store.update(deleteMore));
  }
  const left = MEMBER_KINDS.flatMap((kind) =>
    membersOf(store.view(), kind, name).map(({ spec }) => `${kind} ${spec.name}`),
  );
  if (left.length === 0) return;
  throw precondition(
    `stack ${name} was removed, except for what other services or containers use: ${left.join(", ")}. Remove those users, and then the stack again.`,
  );
}

/**
 * Starts a removal, and returns whether the reconciler continues it. Otherwise the stack is
 * deleted, and its members are still there.
 */
function beginRemoval(tx: Transaction, name: string): boolean {
  const stack = hasMembers(tx, name) ? findStack(tx, name) : requireStack(tx, name);
  if (stack === undefined) return false;
  if (dependentsIn(tx, stack).size === 0) {
    deleteStack(tx, stack);
    return false;
  }
  const failure = { service: name, message: "the stack was removed during the deployment" };
  const { deployment } = stack;
  const ended = deployment.state === "deploying" && ({ state: "failed", failure } as const);
  tx.update({ ...stack, isRemoving: true, deployment: { ...deployment, ...ended } });
  return true;
}

async function untilRemoved({ store, clock }: Context, name: string): Promise<void> {
  const isOver = (): boolean => findStack(store.view(), name)?.isRemoving !== true;
  const over = Promise.withResolvers<undefined>();
  const unsubscribe = store.subscribe(() => {
    if (isOver()) over.resolve(undefined);
  });
  if (!isOver()) await (clock ? orTimeout(clock, REMOVAL_WAIT_MS, over.promise) : over.promise);
  unsubscribe();
  const stack = findStack(store.view(), name);
  if (stack === undefined) return;
  if (stack.isRemoving !== true) throw deployedAgain(name);
  throw new ControlError(
    "unavailable",
    `stack ${name} is still being removed, because its tasks take long to stop. The managers continue: see \`swarm-node explain stack ${name}\`.`,
  );
}

function deployedAgain(stack: string): ControlError {
  return precondition(
    `stack ${stack} was deployed again during its removal. That deployment continues with what was left. To stop it, remove the stack again.`,
  );
}

/**
 * Takes the next step in the removal of a stack. Returns when to call it again, unless the stack's
 * tasks change before.
 */
export function continueRemoval(tx: Transaction, stack: Stack): number {
  const services = membersOf(tx, "service", stack.name);
  if (services.length === 0) {
    if (deleteSome(tx, stack.name)) return tx.nowMs;
    deleteStack(tx, stack);
    return Infinity;
  }
  const dependents = dependentsIn(tx, stack);
  const dueAtMs = ({ spec }: Service): number => dependents.get(spec.name)?.untilMs ?? 0;
  const due = services.filter((service) => dueAtMs(service) <= tx.nowMs);
  for (const { id } of due.slice(0, CHANGES_PER_TRANSACTION_MAX)) tx.delete("service", id);
  return Math.min(...services.map(dueAtMs));
}

/**
 * Deletes members of one kind, in the order in which they can go. Returns whether there were any.
 */
function deleteSome(tx: Transaction, stack: string): boolean {
  for (const kind of MEMBER_KINDS) {
    const unused = membersOf(tx, kind, stack).filter(
      (object) => object.kind === "service" || !isInUse(tx, object),
    );
    for (const { id } of unused.slice(0, CHANGES_PER_TRANSACTION_MAX)) tx.delete(kind, id);
    if (unused.length > 0) return true;
  }
  return false;
}

export function isInUse(view: View, object: Network | Secret | Config): boolean {
  if (object.kind !== "network") return view.countBy("service", object.kind, object.id) > 0;
  try {
    requireNetworkUnused(view, object);
    return false;
  } catch (error) {
    if (isControlError(error)) return true;
    throw error;
  }
}

/**
 * The networks of the stack that the revision does not have, and that no service or container
 * needs.
 */
export function removableNetworks({ view, name, content }: Rollout): Network[] {
  const wanted = new Set(content.networks.map((network) => network.name));
  return membersOf(view, "network", name).filter(
    (network) => !wanted.has(network.spec.name) && !hasUsers(view, network),
  );
}

/** Whether a service or an attached container needs the network. */
export function hasUsers(view: View, { id }: Network): boolean {
  return (
    view.countBy("service", "network", id) > 0 ||
    [...view.listBy("node", "network", id)].some(({ attachments = [] }) =>
      attachments.some(({ networkId }) => networkId === id),
    )
  );
}

/**
 * Deletes a stack of which nothing is left, as after `docker stack rm`, and the secrets and configs
 * that no kept revision and no service needs. Those that a user has made are deleted only if a
 * revision has named them. Returns when to call it again.
 */
export function collectStackGarbage(tx: Transaction, name: string): number {
  const stack = findStack(tx, name);
  if (stack !== undefined && !hasMembers(tx, name)) {
    // A deployment that failed before it created anything stays for a while, so that the user can
    // read the reason.
    const hadNoService = stack.progress.every(({ serviceId }) => serviceId === undefined);
    const keptUntilMs = hadNoService ? stack.updatedAtMs + FAILED_TASK_KEPT_MS : 0;
    if (keptUntilMs > tx.nowMs) return keptUntilMs;
    deleteStack(tx, stack);
    return Infinity;
  }
  const revisions = (stack ? deploymentsOf(stack) : []).map((each) => contentOf(tx, each));
  const unused: (Secret | Config)[] = [];
  for (const kind of FILE_KINDS) {
    const kept = new Set(revisions.flatMap((content) => content[`${kind}s`]));
    for (const file of membersOf(tx, kind, name)) {
      const isKept = kept.has(file.spec.name);
      if (isKept && !isManaged(file.spec)) {
        // A single secret or config can nearly fill a transaction.
        tx.update({ ...file, spec: withManagedLabel(file.spec) });
        return tx.nowMs;
      }
      if (!isKept && isManaged(file.spec) && !isInUse(tx, file)) unused.push(file);
    }
  }
  const dueAtMs = ({ updatedAtMs }: Secret | Config): number => updatedAtMs + UNUSED_FILE_AGE_MS;
  const due = unused.filter((file) => dueAtMs(file) <= tx.nowMs);
  for (const { kind, id } of due.slice(0, STEPS_PER_TRANSACTION_MAX)) tx.delete(kind, id);
  return Math.min(...unused.map(dueAtMs));
}
