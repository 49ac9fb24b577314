import type { Node, NodeVolume, TaskSpec, View } from "@waggle/swarm-state";
import { conditionsOf, isReportedVolume } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../placement.ts";

/** A volume as one node reports it. */
export interface ReportedCopy extends NodeVolume {
  readonly node: Node;
}

/** The nodes that have a volume of this name. A node that is down counts with its last report. */
export function copiesOf(view: View, name: string): ReportedCopy[] {
  return [...view.listBy("node", "volume", name)]
    .flatMap((node) => {
      const volume = node.description?.engine.volumes?.items.find((each) => each.name === name);
      return volume === undefined ? [] : [{ ...volume, node }];
    })
    .sort((a, b) => (a.node.id < b.node.id ? -1 : 1));
}

/**
 * Whether the copies may have different data. They do not if a driver has the data, or their nodes
 * share an Engine.
 */
export function mayDiffer(copies: readonly ReportedCopy[]): boolean {
  return new Set(copies.map(({ isMounted, identity }) => isMounted ?? identity)).size > 1;
}

/**
 * The copies on the nodes that meet the constraints, if they may differ. A task then waits until
 * the user chooses one.
 */
export function conflictingCopies(
  copies: readonly ReportedCopy[] | undefined,
  spec: TaskSpec,
): ReportedCopy[] | undefined {
  const allowed = copies?.filter(({ node }) => meetsConstraints(node, spec)) ?? [];
  return mayDiffer(allowed) ? allowed : undefined;
}

/** Whether the node would report a volume of this name if it had one. */
export function wouldReport({ description }: Node, name: string): boolean {
  const { volumes } = description?.engine ?? {};
  return volumes !== undefined && volumes.isPartial !== true && isReportedVolume(name);
}

/** Why the node may have volumes that the managers do not know of. Completes `node a …`. */
export function whyUnknown(node: Node): string | undefined {
  const { volumes, executors = [] } = node.description?.engine ?? {};
  const hasEngine = executors.includes("docker");
  if (node.description === undefined) return "has not reported yet";
  if (node.status.state !== "ready") return hasEngine || volumes ? "is not ready" : undefined;
  const isAway = volumes !== undefined || conditionsOf(node).some(({ kind }) => kind === "engine");
  if (!hasEngine) return isAway ? "cannot reach its Docker Engine" : undefined;
  if (volumes === undefined) return "has not reported its volumes";
  return volumes.isPartial === true ? "has too many volumes to report" : undefined;
}
