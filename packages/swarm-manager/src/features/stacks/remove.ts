import type { Config, Network, Secret, SwarmStore, Transaction, View } from "@waggle/swarm-state";
import { refuseRemoval } from "../../control/methods/network.ts";
import { isControlError, precondition } from "../../errors.ts";
import { CHANGES_PER_TRANSACTION_MAX } from "../../loop/limits.ts";
import { deleteStack } from "./deployments.ts";
import { isManaged, managed } from "./files.ts";
import { FAILED_TASK_KEPT_MS, STEPS_PER_TRANSACTION_MAX, UNUSED_FILE_AGE_MS } from "./limits.ts";
import {
  contentOf,
  deploymentsOf,
  FILE_KINDS,
  findStack,
  hasMembers,
  MEMBER_KINDS,
  type MemberKind,
  membersOf,
  requireStack,
} from "../../rules/stack-members.ts";
import type { Rollout } from "./rollout.ts";

/**
 * Removes the stack, and then all that has its label. If that is interrupted, the label still finds the rest.
 * @throws ControlError `not-found`; `failed-precondition` if others use a part of it, which then stays, or if it is
 * deployed again meanwhile.
 */
export async function removeStack(store: SwarmStore, name: string): Promise<void> {
  await store.update((tx) => {
    const stack = hasMembers(tx, name) ? findStack(tx, name) : requireStack(tx, name);
    if (stack !== undefined) deleteStack(tx, stack);
  });
  const left: string[] = [];
  for (const kind of MEMBER_KINDS) {
    while (await store.update((tx) => deleteSome(tx, kind, name)));
    left.push(...membersOf(store.view(), kind, name).map(({ spec }) => `${kind} ${spec.name}`));
  }
  if (left.length === 0) return;
  throw precondition(
    `stack ${name} was removed, except for what other services or containers use: ${left.join(", ")}. Remove those users, and then the stack again.`,
  );
}

/** Returns whether more are left. */
function deleteSome(tx: Transaction, kind: MemberKind, stack: string): boolean {
  if (findStack(tx, stack) !== undefined)
    throw precondition(
      `stack ${stack} was deployed again during its removal. That deployment goes on with what was left. To end it, remove the stack again.`,
    );
  const unused = membersOf(tx, kind, stack).filter(
    (object) => object.kind === "service" || !isInUse(tx, object),
  );
  for (const { id } of unused.slice(0, CHANGES_PER_TRANSACTION_MAX)) tx.delete(kind, id);
  return unused.length > CHANGES_PER_TRANSACTION_MAX;
}

function isInUse(view: View, object: Network | Secret | Config): boolean {
  if (object.kind !== "network") return view.countBy("service", object.kind, object.id) > 0;
  try {
    refuseRemoval(view, object);
    return false;
  } catch (error) {
    if (isControlError(error)) return true;
    throw error;
  }
}

/** The networks of the stack that the revision does not have, and that no service or container needs. */
export function removableNetworks({ view, name, content }: Rollout): Network[] {
  const wanted = new Set(content.networks.map((network) => network.name));
  return membersOf(view, "network", name).filter(
    ({ id, spec }) =>
      !wanted.has(spec.name) &&
      view.countBy("service", "network", id) === 0 &&
      [...view.listBy("node", "network", id)].every(
        ({ attachments = [] }) => !attachments.some(({ networkId }) => networkId === id),
      ),
  );
}

/**
 * Deletes a stack of which nothing is left, as after `docker stack rm`, and the secrets and configs that no kept revision
 * and no service needs. Those that a user has made are deleted only if a revision has named them. Returns when to call it
 * again.
 */
export function tidy(tx: Transaction, name: string): number {
  const stack = findStack(tx, name);
  if (stack !== undefined && !hasMembers(tx, name)) {
    // A deployment that failed before it created anything stays for a while, so that the user can read the reason.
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
        // One can nearly fill a transaction.
        tx.update({ ...file, spec: managed(file.spec) });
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
