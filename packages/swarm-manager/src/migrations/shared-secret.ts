import type { Cluster, Node } from "@waggle/swarm-state";
import type { CryptoPort } from "../ports/crypto.ts";
import type { SecuredCluster } from "../authority/secured-cluster.ts";

/**
 * Creates the swarm's CA. If the swarm uses the shared secret of an earlier release, this begins
 * the upgrade to certificates.
 */
export function createAuthority(
  cluster: Cluster,
  nowMs: number,
  crypto: CryptoPort,
  sharedSecret: string | undefined,
): SecuredCluster {
  const { root, key } = crypto.createRoot();
  const upgrade =
    sharedSecret === undefined ? undefined : ({ stage: "issuing", sinceMs: nowMs } as const);
  return {
    ...cluster,
    authority: { root, retired: [], revoked: [], upgrade },
    keys: {
      root: key,
      gossip: {
        keys: [{ id: 1, secret: crypto.createSecret(), createdAtMs: nowMs }],
        primaryId: 1,
      },
      isGossipExposed: false,
      unlock: cluster.spec.autolock === true ? crypto.createSecret() : undefined,
      sharedSecret,
    },
  };
}

/**
 * Whether a node still needs its first certificate. That includes a node that was downgraded to a
 * release without certificates.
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
