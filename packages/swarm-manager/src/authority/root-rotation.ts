import { signingRoot } from "@waggle/swarm-state/internal";
import type { CertificateAndKey, CryptoPort } from "../ports/crypto.ts";
import { RETIRED_ROOTS_MAX } from "./limits.ts";
import type { SecuredCluster } from "./secured-cluster.ts";

/** A request to replace the root certificate. */
export interface RootRequest {
  /** The new root. Default: the swarm creates one. */
  readonly own?: CertificateAndKey | undefined;
  /**
   * Whether the swarm's keys may be compromised. The unlock key and the gossip key are then
   * replaced too, and nodes that are down must join again.
   */
  readonly isCompromised: boolean;
}

/**
 * Begins a rotation. It replaces one that is in progress.
 * @throws ControlError `invalid-argument`
 */
export function beginRotation(
  cluster: SecuredCluster,
  request: RootRequest,
  crypto: CryptoPort,
): SecuredCluster {
  const { authority, keys } = cluster;
  const { root, key } = request.own ? crypto.importRoot(request.own) : crypto.createRoot();
  const isInUse = root.certificate === signingRoot(authority).certificate;
  if (isInUse && !request.isCompromised) return cluster;
  const currentRoot = { certificate: authority.root.certificate, key: keys.root };
  const bridge = crypto.crossSign(currentRoot, root.certificate);
  const isCompromised = request.isCompromised || authority.rotation?.isCompromised === true;
  return {
    ...cluster,
    authority: { ...authority, rotation: { root, bridge, isCompromised } },
    keys: { ...keys, nextRoot: key },
  };
}

/** Makes the new root the trusted one. Join tokens contain the root, so they are replaced too. */
export function completeRotation(
  cluster: SecuredCluster,
  { crypto, newId }: { readonly crypto: CryptoPort; readonly newId: () => string },
): SecuredCluster {
  const { rotation, ...authority } = cluster.authority;
  const { nextRoot, ...keys } = cluster.keys;
  if (rotation === undefined || nextRoot === undefined) return cluster;
  const { root, bridge, isCompromised } = rotation;
  const joinSecrets = { worker: newId(), manager: newId() };
  if (isCompromised) {
    const unlock = keys.unlock && crypto.createSecret();
    return {
      ...cluster,
      joinSecrets,
      authority: { root, retired: [], revoked: authority.revoked },
      keys: { root: nextRoot, gossip: keys.gossip, isGossipExposed: true, unlock },
    };
  }
  const retired = [{ certificate: authority.root.certificate, bridge }, ...authority.retired];
  return {
    ...cluster,
    joinSecrets,
    authority: { ...authority, root, retired: retired.slice(0, RETIRED_ROOTS_MAX) },
    keys: { ...keys, root: nextRoot },
  };
}
