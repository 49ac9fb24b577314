import type { Service, Transaction } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { contentOf, deploymentsOf, FILE_KINDS, findStack } from "../../rules/stack-members.ts";
import { isManaged } from "../stacks/files.ts";
import { hasUsers, isInUse } from "../stacks/remove.ts";

/**
 * Deletes the job, and those networks, secrets and configs of its stack that no revision and no
 * other service needs.
 */
export function deleteOneOff(tx: Transaction, { id, spec: { labels, task } }: Service): void {
  tx.delete("service", id);
  const name = labels[STACK_LABEL];
  if (name === undefined) return;
  const stack = findStack(tx, name);
  const revisions = (stack ? deploymentsOf(stack) : []).map((each) => contentOf(tx, each));
  for (const kind of FILE_KINDS) {
    for (const reference of task.container[`${kind}s`] ?? []) {
      const file = tx.get(kind, reference.id);
      if (file?.spec.labels[STACK_LABEL] !== name || !isManaged(file.spec)) continue;
      const isKept = revisions.some((content) => content[`${kind}s`].includes(file.spec.name));
      if (!isKept && !isInUse(tx, file)) tx.delete(kind, file.id);
    }
  }
  for (const { networkId } of task.networks ?? []) {
    const network = tx.get("network", networkId);
    if (network?.spec.labels[STACK_LABEL] !== name) continue;
    const isKept = revisions.at(-1)?.networks.some((each) => each.name === network.spec.name);
    if (isKept !== true && !hasUsers(tx, network)) tx.delete("network", network.id);
  }
}
