// The steps from the shared secret of 0.0.0 and early builds of 0.1.0 to certificates. Fixtures:
// 59845c1 and 0.1.0.
import type { Node } from "@waggle/swarm-state";
import type { SecuredCluster } from "../authority/secured-cluster.ts";

/**
 * Whether a node still needs its first certificate. That includes a node whose certificate was
 * issued, but which does not report it.
 */
export function lacksCertificate({ certificate, description }: Node): boolean {
  return (
    certificate === undefined ||
    (description !== undefined && description.tls?.issuer === undefined)
  );
}

/** Lets nodes connect with their certificates. */
export function beginSwitch(cluster: SecuredCluster, nowMs: number): SecuredCluster {
  const upgrade = { stage: "switching", sinceMs: nowMs } as const;
  return { ...cluster, authority: { ...cluster.authority, upgrade } };
}

/**
 * Stops accepting the shared secret between nodes. The gossip key is rotated too, because it was
 * distributed under that secret.
 */
export function completeSwitch(cluster: SecuredCluster, nowMs: number): SecuredCluster {
  return {
    ...cluster,
    authority: { ...cluster.authority, upgrade: { stage: "late-nodes", sinceMs: nowMs } },
    keys: { ...cluster.keys, isGossipExposed: true },
  };
}

/**
 * Deletes the shared secret. Join tokens of the old form need the old handshake, so both tokens are
 * replaced.
 */
export function finishUpgrade(cluster: SecuredCluster, newId: () => string): SecuredCluster {
  return {
    ...cluster,
    joinSecrets: { worker: newId(), manager: newId() },
    authority: { ...cluster.authority, upgrade: undefined },
    keys: { ...cluster.keys, sharedSecret: undefined, isGossipExposed: true },
  };
}
