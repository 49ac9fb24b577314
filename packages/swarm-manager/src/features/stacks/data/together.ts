import { pathOfPin } from "@waggle/swarm-state";
import { precondition } from "../../../errors.ts";
import { placeText } from "../../../planner/volumes/filters.ts";
import type { VolumePins } from "../../../planner/volumes/pins.ts";
import { waysOfPath } from "../../../rules/volume-advice.ts";
import { namedNode, nodeArgument } from "../../../rules/words.ts";
import { isPlacedByPins, type Place, type Replica } from "./places.ts";

/**
 * Volumes part if one is moved or imported while no service has both. A scheduled job would be deployed, and never run.
 * @throws ControlError `failed-precondition` if a replica has data on several nodes.
 */
export function requireTogether(homes: VolumePins, places: readonly Place[]): void {
  for (const user of new Set(places.flatMap(({ users }) => users))) {
    const { name: service, mode } = user.service;
    if (!isPlacedByPins(user.service) || (mode.type === "replicated" && mode.replicas === 0))
      continue;
    const placed = placedDataOf(homes, user);
    // Only volumes can be moved.
    const anchor = placed.find(({ name }) => pathOfPin(name) !== undefined) ?? placed[0];
    const apart = placed.find(({ nodeId }) => nodeId !== anchor?.nodeId);
    if (anchor === undefined || apart === undefined) continue;
    const [here, there] = [anchor, apart].map(
      ({ name, nodeId }) => `${placeText(name)} on ${namedNode(homes.view, nodeId).name}`,
    );
    const way =
      pathOfPin(apart.name) === undefined
        ? `Bring them to one node: \`swarm-node volume move ${apart.name} ${nodeArgument(homes.view, anchor.nodeId)}\`.`
        : waysOfPath(apart.name);
    throw precondition(
      `service ${service} can run on no node: it needs ${here} and ${there}. Nothing changed. ${way}`,
    );
  }
}

/** A volume that is moving counts for its target. */
function placedDataOf(homes: VolumePins, user: Replica): { name: string; nodeId: string }[] {
  return homes.namesOf(user, { spec: user.service }).flatMap((name) => {
    const { nodeIds, move } = homes.homeOf(name);
    const nodeId = move?.toNodeId ?? nodeIds[0];
    return nodeId === undefined ? [] : [{ name, nodeId }];
  });
}
