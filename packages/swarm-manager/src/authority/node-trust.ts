import type { Node, NodeRole, Trust, View } from "@waggle/swarm-state";
import { signingRoot } from "@waggle/swarm-state/internal";
import { needsWireGuard } from "../rules/network-encryption.ts";
import { securedCluster } from "./secured-cluster.ts";

/**
 * The role in a node's next certificate. A demoted node stays a manager until it has left the Raft
 * group.
 */
export function roleOf({ spec, manager }: Node): NodeRole {
  return manager === undefined ? spec.role : "manager";
}

/**
 * Computes `Trust.swarmSize`: the node count, rounded up to a power of two so that it rarely
 * changes.
 */
export function roundedSwarmSize(view: View): number {
  return 2 ** Math.ceil(Math.log2(Math.max(1, view.count("node"))));
}

/**
 * Returns the `Trust` to send to a node; `undefined` without a CA, or for an unknown node.
 * @param options - `isProven`: whether the receiver has proved that it is this node. Otherwise it
 *   gets no manager's secrets.
 */
export function trustOf(
  view: View,
  nodeId: string,
  { isProven }: { readonly isProven: boolean },
): Trust | undefined {
  const cluster = securedCluster(view);
  const node = view.get("node", nodeId);
  if (cluster === undefined || node === undefined) return undefined;
  const { authority, keys } = cluster;
  const role = roleOf(node);
  const isManager = isProven && role === "manager";
  return {
    index: view.index,
    clusterId: cluster.id,
    root: authority.root.certificate,
    retiredRoots: authority.retired.map(({ certificate }) => certificate),
    issuer: signingRoot(authority).issuer,
    revoked: authority.revoked,
    gossip: keys.gossip,
    upgradeStage: authority.upgrade?.stage,
    swarmSize: roundedSwarmSize(view),
    dataPathPort: cluster.dataPathPort,
    encryptNetworks: needsWireGuard(view) || undefined,
    role,
    isRaftMember: node.manager !== undefined,
    unlockKey: isManager ? keys.unlock : undefined,
    sharedSecret: isManager ? keys.sharedSecret : undefined,
  };
}
