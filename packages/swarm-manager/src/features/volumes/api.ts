import type { Labels, TaskState, Volume, VolumePoint, VolumeStore } from "@waggle/swarm-state";
import type { StandbyStatus } from "../../rules/standby.ts";

/** A task that mounts a volume, and should run but does not. */
export interface WaitingTask {
  readonly service: string;
  readonly state: TaskState;
  /** Why it has no node, or why it or the task before it has failed. */
  readonly problem?: string | undefined;
}

/** A node that has a volume. */
export interface VolumeCopyView {
  readonly nodeId: string;
  /**
   * The size. This and the next three fields are set only if sizes were requested and the node
   * responded.
   */
  readonly bytes?: number | undefined;
  /** Whether it has no files. */
  readonly isEmpty?: boolean | undefined;
  /** When its files last changed, by the clock of its node. */
  readonly changedAtMs?: number | undefined;
  /** Whether it may have writes that the volume's own data lack. */
  readonly mayBeNewer?: boolean | undefined;
}

/** Options for listing volumes. */
export interface VolumeListRequest {
  /** Also the volumes that nodes have, but no pin names. Default: no. */
  readonly all?: boolean | undefined;
  /**
   * Only the volumes that a service of this stack mounts. Default: those of all stacks, and others.
   */
  readonly stack?: string | undefined;
  /** Only the volumes with these names. Default: those with any name. */
  readonly names?: readonly string[] | undefined;
  /** Queries the nodes for sizes, which can take some seconds. Default: no. */
  readonly withSizes?: boolean | undefined;
}

/** A volume, with the services that mount it. */
export interface VolumeView {
  readonly volume: Volume;
  /** Names of the services that mount it. */
  readonly services: readonly string[];
  /**
   * The volume's group, shared by all volumes and paths that tasks use together, directly or
   * through other volumes. They move together, and are copied at one instant. The group is
   * identified by the first of their names. Absent if the volume has no node.
   */
  readonly group?: string | undefined;
  /** Up to ten tasks that wait for the volume. */
  readonly waiting?: readonly WaitingTask[] | undefined;
  /** The labels with which a service would create it. */
  readonly labels?: Labels | undefined;
  /** All nodes that have it, also the one of its pin. */
  readonly copies?: readonly VolumeCopyView[] | undefined;
  /**
   * Only with sizes, while a recovery has left it open which copy counts: the nodes that may have
   * one, and do not respond.
   */
  readonly silentNodeIds?: readonly string[] | undefined;
  /** Absent if it has no standby copy, and needs none. */
  readonly standby?: StandbyStatus | undefined;
  /**
   * The copy stores that contain the volume and get no further copies. Those without `untilMs` are
   * not in the state, and stay until a user removes them.
   */
  readonly otherStores?:
    | readonly (VolumeStore & { readonly untilMs?: number | undefined })[]
    | undefined;
  /** No pin names it. `volume` has only its name then. */
  readonly isUnpinned?: boolean | undefined;
  /**
   * Only from `getVolume`, for the volume of a cluster's member: the volumes and paths of the other
   * members.
   */
  readonly clusterVolumes?: readonly string[] | undefined;
}

/**
 * A request to move a volume to a node. The other volumes of its tasks move with it, unless
 * `withoutCopy` is set.
 */
export interface VolumeMoveRequest {
  readonly name: string;
  readonly nodeId: string;
  /** Deletes a volume of this name that the node has. Default: the move fails then. */
  readonly replace?: boolean | undefined;
  /** Uses the volume that the node has, as it is. The volume needs no pin yet. Default: no. */
  readonly withoutCopy?: boolean | undefined;
  /**
   * Lets one member of a cluster get other data while the others keep theirs. Default: that is
   * refused.
   */
  readonly alone?: boolean | undefined;
  /**
   * An import: the content comes from the node's volume `waggle-import-UPLOAD`, which is deleted
   * afterwards.
   */
  readonly uploadId?: string | undefined;
}

/** Reads of pinned volumes. */
export interface VolumeReads {
  listVolumes(request?: VolumeListRequest): Promise<readonly VolumeView[]>;
  getVolume(name: string): Promise<VolumeView>;
}

/** Writes of pinned volumes. */
export interface VolumeWrites {
  /**
   * Begins a move, which the leader carries out. It has ended when `Volume.move` is gone, and has
   * failed if `Volume.failure` is set then. A move to the volume's own node cancels the current
   * one.
   */
  moveVolume(request: VolumeMoveRequest): Promise<Volume>;
  /**
   * Removes the pin, so that the next task chooses a node. Deletes no data. Fails while a task runs
   * with the volume.
   */
  releaseVolume(request: { readonly name: string }): Promise<void>;
}

/** Deletes the data of volumes. */
export interface VolumeRemovals {
  /**
   * Deletes all copies of a volume that no service mounts, and its pin. With `nodeId`, deletes only
   * the old copy on that node. Of a path of the host, it removes only the pin. `waggle-copy-ID`
   * names one of `otherStores`. Fails with `unavailable` while tasks that had it still stop.
   */
  removeVolume(request: {
    readonly name: string;
    readonly nodeId?: string | undefined;
  }): Promise<void>;
}

/** Starts services from standby copies. */
export interface VolumeFailovers {
  /**
   * Begins to replace the volume and the others of its group with their standby copy, on the node
   * of that copy. Progress and completion are reported as for a move. The tasks lose all later
   * writes, which the former node keeps. Only for administrators.
   */
  failoverVolume(request: VolumeFailoverRequest): Promise<Volume>;
}

/** A request to start from a standby copy. */
export interface VolumeFailoverRequest {
  readonly name: string;
  /**
   * The copy store to use. Default: that of the standby, unless another one is newer; without a
   * standby, the newest.
   */
  readonly storeId?: string | undefined;
  /** Uses the copy also if some of its files are damaged. Default: the failover fails then. */
  readonly allowDamage?: boolean | undefined;
  /**
   * Lets one member of a cluster get other data while the others keep theirs. Default: that is
   * refused.
   */
  readonly alone?: boolean | undefined;
}

/**
 * Earlier data of a volume: a recovery point, or a whole volume that a restore, a failover or a
 * move has left.
 */
export interface HistoryEntry extends Pick<VolumePoint, "name" | "origin" | "moment" | "damage"> {
  /**
   * The id of the recovery point. For a whole volume, `before-restore-ID`, `before-failover-ID` or
   * `on-NODE`.
   */
  readonly id: string;
  readonly nodeId: string;
  /**
   * The instant of a point, or the last change of a whole volume. Absent if its node has not
   * responded.
   */
  readonly atMs?: number | undefined;
  readonly bytes?: number | undefined;
  /** As `VolumePoint.ownBytes`. */
  readonly ownBytes?: number | undefined;
  /** The copy store that contains the recovery point. Absent for a whole volume. */
  readonly storeId?: string | undefined;
  /** Whether it is the latest point of its store, which a failover would use. */
  readonly isWholeCopy?: boolean | undefined;
  /**
   * Of a whole copy or a whole volume: the latest modification time of its files, if that is known.
   */
  readonly changedAtMs?: number | undefined;
  /** When a restore replaced these data, if the state records that. */
  readonly setAsideAtMs?: number | undefined;
  /** The name under which the node has the data. */
  readonly volume: string;
  /** The volumes that are restored together with this one. */
  readonly others: readonly string[];
}

/** The earlier data of a volume that the nodes store. */
export interface VolumeHistory {
  /** Latest first. */
  readonly entries: readonly HistoryEntry[];
  /** Warnings for the user, as complete sentences. */
  readonly warnings: readonly string[];
  /** Whether a node that stores recovery points has not responded. */
  readonly isIncomplete?: boolean | undefined;
  /** Of an incomplete history: no point after this time is missing. Absent if that is not known. */
  readonly completeAfterMs?: number | undefined;
}

/** A request to replace the data of a volume. It has either `point` or `uploadId`. */
export interface VolumeRestoreRequest {
  readonly name: string;
  /** The `id` of an entry of its history. With `into`, also `now` for its current data. */
  readonly point?: string | undefined;
  /** The data come from the volume `waggle-import-UPLOAD` of the node `nodeId`. */
  readonly uploadId?: string | undefined;
  /** The volume that gets the data. It need not exist. Default: `name`. */
  readonly into?: string | undefined;
  /**
   * The node for a volume that is new, or whose node is lost. Default: the one that has the data.
   */
  readonly nodeId?: string | undefined;
  /**
   * Leaves the `others` of the point as they are. Default: they are restored too, unless `into` is
   * set.
   */
  readonly only?: boolean | undefined;
  /**
   * Lets one member of a cluster get other data while the others keep theirs. Default: that is
   * refused.
   */
  readonly alone?: boolean | undefined;
  /**
   * A volume of each other member of its cluster, with an entry of that history. All are restored
   * together. Default: none.
   */
  readonly members?: readonly { readonly name: string; readonly point: string }[] | undefined;
}

/** Reads the earlier data of volumes. */
export interface VolumeHistories {
  /**
   * Fetches a volume's history from the nodes, which can take some seconds. The volume needs no
   * pin.
   */
  getVolumeHistory(name: string): Promise<VolumeHistory>;
}

/** Restores earlier data of volumes. */
export interface VolumeRestores {
  /**
   * Begins a restore, whose progress and completion are reported as for a move. Returns the volume
   * that gets the data. The data that it replaces are set aside, and become an entry of its
   * history. A user with the role `deploy` must own all volumes concerned.
   */
  restoreVolume(request: VolumeRestoreRequest): Promise<Volume>;
}
