// Tells where the data stay that a stack no longer mounts.
import { type View, volumeNamed } from "@waggle/swarm-state";
import { copiesOf } from "../../../planner/volumes/copies.ts";
import { ownVolumesOf } from "../../../planner/volumes/own-data.ts";
import { namedNode, nodeNames } from "../../../rules/format.ts";
import type { DeployRequest, StackData } from "../api.ts";
import { runningContent } from "../proposal.ts";
import { dataLocationsOf } from "./data-locations.ts";

/** Names the volumes that the whole stack stops using. */
export function unmountedVolumeWarnings(
  view: View,
  request: DeployRequest,
  data: readonly StackData[],
): string[] {
  const used = new Set(data.map(({ name }) => name));
  const content = runningContent(view, request.name);
  const advises = request.spec !== undefined && data.some(({ startsEmpty }) => startsEmpty);
  // A removed stack has only its pins.
  const earlier = content
    ? dataLocationsOf(view, content).filter(({ kind }) => kind === "volume")
    : [...view.list("volume")].filter(
        (pin) => pin.owner === request.name && pin.replica === undefined,
      );
  return earlier.flatMap(({ name }) => {
    const nodeIds = used.has(name) ? [] : holdersOf(view, name);
    if (nodeIds.length === 0) return [];
    return `No service of this plan mounts volume ${name}. Its data stay on ${nodeNames(view, nodeIds)}.${advises && !content ? ` ${keepingAdvice(name)}` : ""}`;
  });
}

/** Names the volumes of the images of removed services. */
export function leftVolumeWarnings(view: View, removed: readonly string[]): string[] {
  return removed
    .flatMap((service) => ownVolumesOf(view, service, 1))
    .filter(({ isCreated }) => isCreated)
    .map(
      ({ name, nodeId, replica }) =>
        `No service gets the data that ${replica?.service ?? ""} has in ${replica?.target ?? ""}.` +
        ` They stay in volume ${name} on ${namedNode(view, nodeId).name}.`,
    );
}

export function keepingAdvice(name: string): string {
  return `To keep using them, mount a volume that has \`name: ${name}\` in the top-level \`volumes\`.`;
}

/** The nodes that are known to store the volume, or the pinned path. */
export function holdersOf(view: View, name: string): string[] {
  const pin = volumeNamed(view, name);
  const isPinned = pin?.isCreated === true && pin.nodeId !== "";
  return isPinned ? [pin.nodeId] : copiesOf(view, name).map(({ node }) => node.id);
}
