import { clusterOf, type View } from "@waggle/swarm-state";

/** The state version that all managers understand; see `Cluster.stateVersion`. */
export function stateVersionOf(view: Pick<View, "list">): number {
  return clusterOf(view)?.stateVersion ?? 1;
}
