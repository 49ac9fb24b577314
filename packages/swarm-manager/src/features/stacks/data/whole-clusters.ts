import type { View } from "@waggle/swarm-state";
import { precondition } from "../../../errors.ts";
import { otherMembersOf } from "../../../planner/clusters/data.ts";

/**
 * Refuses a rollback that would take only some members of a cluster back. `names` are the volumes
 * of its revision, and `kept` those without a point.
 * @throws ControlError `failed-precondition`
 */
export function requireWholeClusters(
  view: View,
  names: readonly string[],
  kept: readonly string[],
): void {
  const restored = names.filter((name) => !kept.includes(name));
  // A member that the rollback removes has no volume in `kept`.
  const others = otherMembersOf(view, restored).filter(({ volumes }) =>
    volumes.some(({ name }) => kept.includes(name)),
  );
  if (others.length === 0) return;
  throw precondition(
    `only some members of a cluster would go back, because the rollback has no point of ${others.map(({ name }) => name).join(", ")}. Nothing changed.` +
      " Name a point of each with --point. Or roll back without --with-data, and restore single volumes with `swarm-node volume restore NAME POINT --alone`.",
  );
}
