import type { CopyInventory, Node, CopyInventoryEntry, View, Volume } from "@waggle/swarm-state";
import { copiesOf, mayDiffer } from "../../planner/volumes/copies.ts";
import type { MeasureResult } from "./measure.ts";
import { offersVolumes } from "../../rules/offers-volumes.ts";

/**
 * The nodes to which a volume can have moved. Their stored reports may be as old as a recovered
 * state.
 */
export function nodesThatKeepVolumes(view: View): Node[] {
  return [...view.list("node")].filter(keepsVolumes);
}

function keepsVolumes(node: Node): boolean {
  return node.description?.engine.volumes !== undefined || offersVolumes(node);
}

/**
 * Whether the node has the very files of the volume's own node, through a driver or a shared
 * Engine.
 */
export function sharesOwnData(
  view: View,
  { name, nodeId: homeId }: Volume,
  nodeId: string,
): boolean {
  const both = copiesOf(view, name).filter(({ node }) => node.id === homeId || node.id === nodeId);
  return both.length > 1 && !mayDiffer(both);
}

/** Summarizes the nodes' responses about their copies of one volume. */
export function summarizeCopyScan(
  view: View,
  volume: Volume,
  answers: readonly { readonly node: Node; readonly answer: MeasureResult }[],
): CopyInventory {
  const copies = answers.flatMap(({ node: { id: nodeId }, answer }): CopyInventoryEntry[] =>
    typeof answer === "object" && !sharesOwnData(view, volume, nodeId)
      ? [{ nodeId, isEmpty: answer.isEmpty, changedAtMs: answer.changedAtMs }]
      : [],
  );
  const silent = answers.filter(({ node, answer }) => answer === "unknown" && keepsVolumes(node));
  return { copies, silentNodeIds: silent.map(({ node }) => node.id) };
}
