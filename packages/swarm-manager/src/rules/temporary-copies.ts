import type { Node } from "@waggle/swarm-state";
import { offersVolumes } from "./offers-volumes.ts";

/** Nodes on which an export tries to make its temporary copy. */
const EXPORT_NODES_MAX = 4;

/**
 * The nodes that may keep the temporary copy of an export, in the order in which it tries them: the
 * node of the volumes, then managers, then workers.
 */
export function temporaryCopyNodes(home: Node, nodes: readonly Node[]): Node[] {
  const others = nodes.filter(
    (node) => node.id !== home.id && node.status.state === "ready" && offersVolumes(node),
  );
  const managers = others.filter(({ spec }) => spec.role === "manager");
  const workers = others.filter(({ spec }) => spec.role !== "manager");
  return [home, ...managers, ...workers].slice(0, EXPORT_NODES_MAX);
}

/** Whether an export can read a standby copy on this node now. */
export function canServeCopy(node: Node | undefined): boolean {
  return node?.status.state === "ready" && offersVolumes(node);
}
