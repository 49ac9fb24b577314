// A restore of all members of a cluster. They stop together, and none starts before all have their
// earlier data.
import type { View } from "@waggle/swarm-state";
import { invalid } from "../../../errors.ts";
import { otherMembersOf } from "../../../planner/clusters/data.ts";
import type { VolumeRestoreRequest } from "../api.ts";
import { type HistoryContext, fetchHistory } from "../history.ts";
import { type RestoreTarget, restorationsOf } from "./begin.ts";

/**
 * Asks the nodes for the points that the request has chosen for the other members.
 * @throws ControlError
 */
export async function fetchMemberRestorations(
  context: HistoryContext,
  view: View,
  { name, members = [] }: VolumeRestoreRequest,
): Promise<RestoreTarget[]> {
  const others = otherMembersOf(view, [name]).flatMap(({ volumes }) => volumes);
  const stray = members.find((member) => others.every((other) => other.name !== member.name));
  if (stray !== undefined) {
    throw invalid(
      `volume ${stray.name} does not belong to another member of the cluster of ${name}. Nothing changed.`,
    );
  }
  const found = await Promise.all(
    members.map(async (member) =>
      restorationsOf(view, member, await fetchHistory(context, view, member.name)),
    ),
  );
  return found.flat().map((restoration) => ({ ...restoration, ignoresNode: true }));
}
