import type { Node, View } from "@waggle/swarm-state";
import { pathOfPin } from "@waggle/swarm-state/internal";
import { isPinUnconfirmed, newerCopiesOf } from "../../rules/newer-copies.ts";
import type { VolumeCopyView, VolumeView } from "./api.ts";
import { type MeasureResult, type MeasureContext, measureData } from "./measure.ts";
import { nodesThatKeepVolumes, summarizeCopyScan } from "./copy-scan.ts";

interface NodeAnswer {
  readonly node: Node;
  readonly answer: MeasureResult;
}

/** Asks the nodes for the size and the last change of each copy. */
export async function withMeasuredCopies(
  context: MeasureContext,
  view: View,
  volumes: readonly VolumeView[],
): Promise<VolumeView[]> {
  const queries = volumes.flatMap((listed) => {
    const { name } = listed.volume;
    return nodesToQuery(view, listed).map((node) => ({
      node,
      name,
      place: pathOfPin(name) ?? name,
    }));
  });
  const answersByName = new Map<string, NodeAnswer[]>();
  for (const answer of await measureData(context, queries)) {
    answersByName.getOrInsertComputed(answer.name, () => []).push(answer);
  }
  return volumes.map((listed) =>
    withAnswers(view, listed, answersByName.get(listed.volume.name) ?? []),
  );
}

/**
 * Lists the nodes to query. After a recovery, their reports may be outdated, and only the leader's
 * scan shows which nodes have no copy.
 */
function nodesToQuery(view: View, { volume, copies = [] }: VolumeView): Node[] {
  const { nodeId, isCreated, survey } = volume;
  if (isPinUnconfirmed(volume) && survey === undefined) return nodesThatKeepVolumes(view);
  const ids = new Set([
    ...[...copies, ...(survey?.copies ?? [])].map((copy) => copy.nodeId),
    ...(survey?.silentNodeIds ?? []),
    ...(isCreated ? [nodeId] : []),
  ]);
  return [...ids].flatMap((id) => view.get("node", id) ?? []);
}

function withAnswers(view: View, listed: VolumeView, answers: readonly NodeAnswer[]): VolumeView {
  const { volume, copies: reported = [] } = listed;
  const survey = summarizeCopyScan(view, volume, answers);
  const newerNodeIds = newerCopiesOf(volume, survey.copies).map(({ nodeId }) => nodeId);
  const copies = answers.flatMap(({ node: { id: nodeId }, answer }): VolumeCopyView[] => {
    if (answer === "missing") return [];
    if (answer === "unknown") return reported.filter((copy) => copy.nodeId === nodeId);
    return [{ ...answer, nodeId, mayBeNewer: newerNodeIds.includes(nodeId) || undefined }];
  });
  return {
    ...listed,
    copies,
    silentNodeIds: isPinUnconfirmed(volume) ? survey.silentNodeIds : undefined,
  };
}
