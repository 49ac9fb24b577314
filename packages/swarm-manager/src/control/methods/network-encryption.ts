import { clusterOf, hasEnded } from "@waggle/swarm-state";
import type { NetworkSpec, Node, Transaction, View } from "@waggle/swarm-state";
import { precondition } from "../../errors.ts";
import { hasOverlay } from "../../planner/task-networks.ts";
import { nodeNames } from "../../rules/words.ts";

/** The spec that a new network gets. Its options stay as the user gave them. */
export function withSwarmEncryption(view: View, spec: NetworkSpec): NetworkSpec {
  return clusterOf(view)?.spec.encryptNetworks === true ? { ...spec, encrypted: true } : spec;
}

/** Whether the swarm's setting has encrypted the network, and not an option of its user. */
export function isEncryptedBySwarm({ encrypted, driver }: NetworkSpec): boolean {
  return encrypted === true && !("encrypted" in driver.options);
}

/**
 * Encrypts the existing networks. Their tasks keep running.
 * @throws ControlError `failed-precondition` if a node would lose its networks.
 */
export function encryptAllNetworks(tx: Transaction): void {
  const unable = [...tx.list("node")]
    .filter((node) => lacksWireGuard(tx, node))
    .map(({ id }) => id);
  if (unable.length > 0) {
    throw precondition(
      `These nodes have no WireGuard, and would lose their networks: ${nodeNames(tx, unable)}. Nothing changed.` +
        " `swarm-node doctor network` names what they lack; for most, install wireguard-tools and restart the node.",
    );
  }
  for (const network of [...tx.list("network")]) {
    if (network.spec.encrypted !== true)
      tx.update({ ...network, spec: { ...network.spec, encrypted: true } });
  }
}

/** A node that has only a relay needs no WireGuard for published ports and routes: its tunnels use TLS. */
function lacksWireGuard(view: View, node: Node): boolean {
  if (node.description?.engine.wireGuardKey !== undefined) return false;
  return (
    hasOverlay(node) ||
    [...view.tasksOfNode(node.id)].some(
      (task) => !hasEnded(task) && (task.spec.networks ?? []).length > 0,
    )
  );
}
