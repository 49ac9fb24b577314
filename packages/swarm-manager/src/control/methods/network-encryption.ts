import { clusterOf } from "@waggle/swarm-state/internal";
import type { NetworkSpec, Node, Transaction, View } from "@waggle/swarm-state";
import { precondition } from "../../errors.ts";
import { hasOverlay } from "../../planner/task-networks.ts";
import { nodeNames } from "../../rules/format.ts";

/** The spec that a new network gets. Its options stay as the user gave them. */
export function withSwarmEncryption(view: View, spec: NetworkSpec): NetworkSpec {
  return clusterOf(view)?.spec.encryptNetworks === true ? { ...spec, encrypted: true } : spec;
}

/**
 * Encrypts the existing networks. Their tasks keep running.
 * @throws ControlError `failed-precondition` if a node would lose its networks.
 */
export function encryptAllNetworks(tx: Transaction): void {
  const nodesWithoutWireGuard = [...tx.list("node")].filter(lacksWireGuard).map(({ id }) => id);
  if (nodesWithoutWireGuard.length > 0) {
    throw precondition(
      `These nodes have no WireGuard, and would lose their networks: ${nodeNames(tx, nodesWithoutWireGuard)}. Nothing changed.` +
        " `swarm-node doctor network` names what they lack; for most, install wireguard-tools and restart the node.",
    );
  }
  for (const network of [...tx.list("network")]) {
    if (network.spec.encrypted !== true) {
      tx.update({ ...network, spec: { ...network.spec, encrypted: true } });
    }
  }
}

function lacksWireGuard(node: Node): boolean {
  return hasOverlay(node) && node.description?.engine.wireGuardKey === undefined;
}
