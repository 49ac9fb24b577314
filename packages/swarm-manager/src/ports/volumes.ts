import type { LeaseAccess, NodeDataAccess, Node, VolumeAccess } from "@waggle/swarm-state";

/** Connects to the volumes of a node. Aborting `signal` makes all calls fail. */
export type OpenVolumes = (node: Node, signal: AbortSignal) => VolumeAccess;

/** Connects to the data of a node. Aborting `signal` makes all calls fail. */
export type OpenData = (node: Node, signal: AbortSignal) => NodeDataAccess;

/** What the leader needs for automatic failover. */
export interface LeasePort {
  /** Reaches the leases of a node. */
  readonly open: (node: Node) => LeaseAccess;
  /** Milliseconds that never jump. The end of a lease is measured with them. */
  readonly monotonic: () => number;
}
