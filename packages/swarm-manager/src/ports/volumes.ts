import type { NodeDataAccess, Node, VolumeAccess } from "@waggle/swarm-state";

/** Connects to the volumes of a node. Aborting `signal` makes all calls fail. */
export type OpenVolumes = (node: Node, signal: AbortSignal) => VolumeAccess;

/** Connects to the data of a node. Aborting `signal` makes all calls fail. */
export type OpenData = (node: Node, signal: AbortSignal) => NodeDataAccess;
