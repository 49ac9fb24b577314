import type { CopyInventoryEntry, View } from "@waggle/swarm-state";
import { copiesOf, mayDiffer } from "../../../planner/volumes/copies.ts";
import { changeText, isNewer } from "../../../rules/newer-copies.ts";
import { namedNode, nodeArgument } from "../../../rules/format.ts";
import { type MeasureContext, measureData } from "../../volumes/measure.ts";

/** A volume of a plan, with the node on which its tasks would run. */
interface PlacedVolume {
  readonly name: string;
  readonly nodeId: string | undefined;
}

/**
 * Warns of each volume whose tasks would get older data, or none, although another node has newer
 * data.
 */
export async function newerCopyWarnings(
  context: MeasureContext,
  view: View,
  volumes: readonly PlacedVolume[],
): Promise<string[]> {
  const queries = volumes.flatMap(({ name, nodeId }) => {
    const copies = copiesOf(view, name);
    const hasOtherData = mayDiffer(copies) || copies.every(({ node }) => node.id !== nodeId);
    return nodeId !== undefined && hasOtherData
      ? copies.map(({ node }) => ({ node, place: name }))
      : [];
  });
  const answers = await measureData(context, queries);
  return volumes.flatMap(({ name, nodeId = "" }) => {
    const copies = answers
      .filter(({ place, answer }) => place === name && answer !== "missing")
      .map(({ node, answer }): CopyInventoryEntry => ({
        ...(typeof answer === "object" && answer),
        nodeId: node.id,
      }));
    const used = copies.find((copy) => copy.nodeId === nodeId) ?? { nodeId, isEmpty: true };
    return copies
      .filter((copy) => isNewer(copy, used))
      .map(
        (newer) =>
          `Node ${namedNode(view, newer.nodeId).name} has newer data of volume ${name} (${changeText(newer)}) than the tasks get on ${namedNode(view, nodeId).name} (${changeText(used)}).` +
          ` To use the newer data: \`swarm-node volume move ${name} ${nodeArgument(view, newer.nodeId)} --no-copy\`.`,
      );
  });
}
