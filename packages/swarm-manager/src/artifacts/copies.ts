import { holdersOf } from "@waggle/swarm-state";
import type { Artifact, Node, View } from "@waggle/swarm-state";

/** Whether these nodes include more than half of the managers. */
export function isMajority(view: View, nodeIds: readonly string[]): boolean {
  const managers = [...view.listBy("node", "role", "member")];
  return managers.filter(({ id }) => nodeIds.includes(id)).length * 2 > managers.length;
}

/**
 * The artifacts that a demoted manager has, and that most of the remaining managers still lack. It stays a manager until
 * there are none. A manager that is down cannot pass anything on, so nothing waits for it.
 */
export function artifactsToPassOn(view: View, { id, spec, manager, status }: Node): Artifact[] {
  if (spec.role !== "worker" || manager === undefined || status.state === "down") return [];
  const remaining = [...view.listBy("node", "role", "member")]
    .filter((node) => node.spec.role === "manager")
    .map((node) => node.id);
  return [...view.list("artifact")].filter((artifact) => {
    const holders = holdersOf(view, artifact);
    const copies = holders.filter((holder) => remaining.includes(holder)).length;
    return holders.includes(id) && copies * 2 <= remaining.length;
  });
}
