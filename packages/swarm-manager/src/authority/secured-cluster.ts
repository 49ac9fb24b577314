import type { Cluster, SwarmAuthority, SwarmKeys, View } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { precondition } from "../errors.ts";
import type { CryptoPort } from "../ports/crypto.ts";

/** A swarm with a certificate authority. */
export interface SecuredCluster extends Cluster {
  readonly authority: SwarmAuthority;
  readonly keys: SwarmKeys;
}

/** Creates the swarm's CA. With a shared secret, this begins the upgrade to certificates. */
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

/** Returns the cluster object if it has an authority. */
export function securedCluster(view: View): SecuredCluster | undefined {
  const cluster = clusterOf(view);
  return cluster?.authority && cluster.keys && (cluster as SecuredCluster);
}

/** Whether nodes can no longer use the shared secret with each other. */
export function usesOnlyCertificates({ authority: { upgrade } }: SecuredCluster): boolean {
  return upgrade === undefined || upgrade.stage === "late-nodes";
}

/**
 * Returns the cluster object for an operation that is only safe with certificates.
 * @throws ControlError `failed-precondition`
 */
export function requireCertificates(view: View, operation: string): SecuredCluster {
  const cluster = securedCluster(view);
  if (cluster !== undefined && usesOnlyCertificates(cluster)) return cluster;
  throw precondition(
    `${operation} needs certificates, but this swarm still uses a shared secret. Nothing changed. It changes to` +
      " certificates when all nodes have one: `swarm-node ca status` shows what it waits for.",
  );
}

/** The cluster object without its private keys. */
export function withoutKeys(cluster: Cluster): Cluster {
  return cluster.keys === undefined ? cluster : { ...cluster, keys: undefined };
}
