import type { Transaction, Variables, View } from "@waggle/swarm-state";

/**
 * Finds a stack's variables by exact name. The index is case-insensitive, but user permissions are
 * not.
 */
export function findVariables(view: View, stack: string): Variables | undefined {
  const found = view.byName("variables", stack);
  return found?.name === stack ? found : undefined;
}

/** Ties the variables that were stored ahead to the stack, which has just got a service. */
export function claimVariables(tx: Transaction, stack: string): void {
  const variables = findVariables(tx, stack);
  if (variables?.items.some(({ isAhead }) => isAhead) !== true) return;
  const items = variables.items.map(({ name, value, updatedAtMs }) => ({
    name,
    value,
    updatedAtMs,
  }));
  tx.update({ ...variables, items });
}
