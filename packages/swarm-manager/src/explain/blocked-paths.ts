// Explains the overlay paths that nodes report as blocked.
import type { Service, View } from "@waggle/swarm-state";
import { conditionsOf } from "@waggle/swarm-state/internal";
import { isLive } from "../planner/task-predicates.ts";
import { namedNode, pluralize } from "../rules/format.ts";
import { NAMED_NODES_MAX } from "../rules/limits.ts";
import { type ExplainContext, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** One direction between two nodes. */
export interface BlockedPath {
  readonly fromId: string;
  readonly toId: string;
  readonly isEncrypted: boolean;
  readonly message: string;
}

/** The blocked paths between ready nodes. Any other node has a finding of its own. */
export function blockedPathsOf(view: View): BlockedPath[] {
  const paths: BlockedPath[] = [];
  for (const node of view.list("node")) {
    for (const { kind, subject = "", message } of conditionsOf(node)) {
      if (kind !== "path" || node.status.state !== "ready") continue;
      const [toId = "", tunnel] = subject.split("/");
      if (view.get("node", toId)?.status.state !== "ready") continue;
      paths.push({ fromId: node.id, toId, isEncrypted: tunnel === "encrypted", message });
    }
  }
  return paths;
}

/** One finding for all of these paths, if there are any. */
export function blockedPathFindings(view: View, paths: readonly BlockedPath[]): Finding[] {
  const [first] = paths;
  if (first === undefined) return [];
  const endsOf = ({ fromId, toId }: BlockedPath): string =>
    `from ${namedNode(view, fromId).name} to ${namedNode(view, toId).name}`;
  const others = paths.length > 1 ? `, and on ${pluralize(paths.length - 1, "other path")}` : "";
  const named = paths.slice(0, NAMED_NODES_MAX);
  return [
    problem("path-blocked", `Overlay traffic is lost ${endsOf(first)}${others}.`, {
      details: named.map((path) => `${endsOf(path)}: ${path.message}`),
      advice: ["Find the cause and its fix: `swarm-node doctor network`."],
      related: named.flatMap(({ fromId, toId }) => [fromId, toId].map((id) => namedNode(view, id))),
    }),
  ];
}

/** The blocked paths from and to a node. */
export function explainNodePaths(view: View, nodeId: string): Finding[] {
  const own = blockedPathsOf(view).filter(({ fromId, toId }) => [fromId, toId].includes(nodeId));
  return blockedPathFindings(view, own);
}

/** The blocked paths between a task of these services and another node in one of its networks. */
export async function explainServicePaths(
  { view, pause }: ExplainContext,
  services: readonly Service[],
): Promise<Finding[]> {
  const paths = blockedPathsOf(view);
  if (paths.length === 0) return [];
  /** `NODE/NETWORK` for each address of a task. */
  const places = new Set<string>();
  for (const { id } of services) {
    for (const task of view.tasksOfService(id)) {
      const addresses = isLive(task) ? task.addresses : undefined;
      for (const { networkId } of addresses ?? []) places.add(`${task.nodeId}/${networkId}`);
      await pause();
    }
  }
  const connects = (taskNodeId: string, otherId: string, isEncrypted: boolean): boolean =>
    (view.get("node", otherId)?.addresses ?? []).some(
      ({ networkId }) =>
        places.has(`${taskNodeId}/${networkId}`) &&
        (view.get("network", networkId)?.spec.encrypted === true) === isEncrypted,
    );
  const used: BlockedPath[] = [];
  for (const path of paths) {
    const { fromId, toId, isEncrypted } = path;
    if (connects(fromId, toId, isEncrypted) || connects(toId, fromId, isEncrypted)) used.push(path);
    await pause();
  }
  return blockedPathFindings(view, used);
}
