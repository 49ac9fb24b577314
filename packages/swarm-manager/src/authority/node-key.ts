import type { Node, Transaction, View } from "@waggle/swarm-state";
import { REVOKED_KEYS_MAX } from "./limits.ts";
import { securedCluster } from "./secured-cluster.ts";

/**
 * The key of a certificate that this swarm issued. The peer has proved that it has the private key.
 */
export interface ProvenKey {
  readonly nodeId: string;
  /** SHA-256 of the public key, in hexadecimal digits. */
  readonly keyHash: string;
  /**
   * Start of the certificate's validity. Absent if that is in the future, or if its root was
   * replaced.
   */
  readonly notBeforeMs?: number | undefined;
}

/**
 * Whether the key belongs to its node now. The last two keys count. So does a certificate that is
 * newer than the state, as after the restoration of a backup: only the swarm can have signed it.
 */
export function isKeyOfNode(view: View, key: ProvenKey): boolean {
  const issued = view.get("node", key.nodeId)?.certificate;
  if (issued === undefined) return false;
  if (key.keyHash === issued.keyHash || key.keyHash === issued.previousKeyHash) return true;
  if (securedCluster(view)?.authority.rotation?.isCompromised === true) return false;
  return key.notBeforeMs !== undefined && key.notBeforeMs > issued.notBeforeMs;
}

/**
 * Revokes the keys that a node had as a manager. Returns the node without them; the caller writes
 * it.
 */
export function revokeManagerKeys(tx: Transaction, node: Node): Node {
  const cluster = securedCluster(tx);
  const { certificate } = node;
  if (cluster === undefined || certificate === undefined) return node;
  if (certificate.managerKeys.length === 0) return node;
  const revoked = [...cluster.authority.revoked, ...certificate.managerKeys].slice(
    -REVOKED_KEYS_MAX,
  );
  tx.update({ ...cluster, authority: { ...cluster.authority, revoked } });
  return { ...node, certificate: { ...certificate, managerKeys: [] } };
}

/** Deletes a node, and invalidates the keys that it knows. */
export function deleteNode(tx: Transaction, node: Node): void {
  revokeManagerKeys(tx, node);
  tx.delete("node", node.id);
  const cluster = securedCluster(tx);
  if (cluster === undefined || cluster.keys.isGossipExposed) return;
  tx.update({ ...cluster, keys: { ...cluster.keys, isGossipExposed: true } });
}
