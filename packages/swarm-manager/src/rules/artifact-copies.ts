import type { Node, View } from "@waggle/swarm-state";

/** Whether these nodes include more than half of the managers. */
export function isMajority(view: View, nodeIds: readonly string[]): boolean {
  const managers = [...view.listBy("node", "role", "member")];
  return managers.filter(({ id }) => nodeIds.includes(id)).length * 2 > managers.length;
}

/** How many artifacts of a demoted manager the remaining managers still have to copy. */
export interface MissingCopies {
  /** The number of artifacts that most remaining managers lack. */
  readonly scarce: number;
  /** Those of the scarce ones that no running manager would have. */
  readonly last: number;
}

/**
 * Counts the artifacts to copy before a manager is demoted. A manager that is down cannot pass
 * anything on, so nothing waits for it.
 */
export function missingCopies(view: View, { id, spec, manager, status }: Node): MissingCopies {
  const missing = { scarce: 0, last: 0 };
  if (spec.role !== "worker" || manager === undefined || status.state === "down") return missing;
  const remaining = [...view.listBy("node", "role", "member")].filter(
    (node) => node.spec.role === "manager",
  );
  for (const { holders } of view.list("artifact")) {
    const others = remaining.filter((node) => holders.includes(node.id));
    if (!holders.includes(id) || others.length * 2 > remaining.length) continue;
    missing.scarce++;
    if (others.every((node) => node.status.state === "down")) missing.last++;
  }
  return missing;
}
