// What the leader and the nodes exchange about the leases of volumes. The reasoning is in
// docs/decisions/0114-automatic-failover.md.
import type { ContainerSpec } from "../objects/container-spec.ts";

/** In `engine.features` of a node that can hold and renew leases. */
export const VOLUME_LEASES_FEATURE = "volume-leases/1";

/** How long a lease lasts. Nodes of different releases must agree on it. */
export const VOLUME_LEASE_MS = 25_000;

/** The interval of renewals. */
export const LEASE_RENEWAL_MS = 2_000;

/** A lease as the volume's node has it. */
export interface HeldLeaseStatus {
  readonly id: string;
  readonly volume: string;
  /** Whether the lease is stored, and the fence covers all tasks of the volume. */
  readonly isEnforced: boolean;
  /** Whether a task may run or start with the volume. */
  readonly isInUse: boolean;
  /** Whether the standby's node has renewed it lately. */
  readonly reachesStandby: boolean;
}

/** A lease as the standby's node has it. */
export interface RenewedLeaseStatus {
  readonly id: string;
  /** The node has not renewed the lease for at least this time. */
  readonly silentMs: number;
  /** Whether it has stored that it must never renew the lease again. */
  readonly isRevoked: boolean;
  /** Whether the holder has announced a shutdown, or has not called since this node started. */
  readonly mayBeRebooting: boolean;
}

/** The leases of one node. */
export interface LeaseReport {
  /** Identifies this report. The node accepts an update only for its latest one. */
  readonly ticket: string;
  readonly held: readonly HeldLeaseStatus[];
  readonly renewed: readonly RenewedLeaseStatus[];
  /** Present if the node is about to stop. Its tasks continue only during a `restart`. */
  readonly stopping?: "restart" | "shutdown" | undefined;
  /** Why the node cannot store or enforce leases. */
  readonly error?: string | undefined;
}

/** A lease for the volume's node. */
export interface LeaseGrant {
  readonly id: string;
  readonly volume: string;
  readonly standby: { readonly nodeId: string; readonly address: string };
}

/** A lease for the standby's node. */
export interface LeaseRenewalOrder {
  readonly id: string;
  readonly holderId: string;
  readonly isRevoked: boolean;
}

/** All leases of a node, from a state that a quorum has confirmed after the node's report. */
export interface LeaseUpdate {
  readonly ticket: string;
  readonly grants: readonly LeaseGrant[];
  /** The volumes whose tasks must end. Volumes that are in neither list need no lease. */
  readonly lost: readonly string[];
  readonly renewals: readonly LeaseRenewalOrder[];
  /** Whether a node that is shutting down should wait for a last copy of its volumes. */
  readonly awaitsCopy?: boolean | undefined;
}

/** The leases of one node, as the leader reaches them. Each call has a deadline. */
export interface LeaseAccess {
  /** `isHolder`: the update may have grants, so the node starts their timer now. */
  report(request: { readonly isHolder: boolean }): Promise<LeaseReport>;
  update(update: LeaseUpdate): Promise<unknown>;
}

/** Why a fence cannot hold such a container. It continues a sentence about its service. */
export function whyNoFence(container: ContainerSpec, hasNetworks: boolean): string | undefined {
  const { engineNetwork, privileged, capabilityAdd = [] } = container;
  if (engineNetwork === "host") return "uses the network of its host";
  if (!hasNetworks) return "is in no overlay network";
  if (privileged === true) return "is privileged";
  const capability = capabilityAdd.find((name) => /^(?:CAP_)?(?:ALL|NET_ADMIN)$/i.test(name));
  return capability && `has the capability ${capability}`;
}
