/** A node that has, or gets, the data of a volume. */
export interface VolumeNodeJson {
  readonly ID: string;
  /** Empty if the node was removed. */
  readonly Hostname: string;
  /** The node's state or, if it is ready, its availability; or `removed`. */
  readonly State: string;
}

/** A volume on one node. */
export interface VolumeCopyJson {
  readonly Node: VolumeNodeJson;
  /** Only in a list with `size`, and if the node has responded in time. */
  readonly Bytes?: number | undefined;
  /** Whether the copy has no files. Available under the same conditions as `Bytes`. */
  readonly Empty?: boolean | undefined;
  /**
   * When the files last changed, by the node's clock. Available like `Bytes`, if the node may read
   * the files.
   */
  readonly ChangedAt?: string | undefined;
  /** Whether the copy may contain writes that the active volume lacks. Available like `Bytes`. */
  readonly MayBeNewer?: boolean | undefined;
}

/** The last whole copy of a volume on another node. */
export interface StandbyCopyJson {
  /** The same for volumes that were copied at one instant. They fail over together. */
  readonly ID: string;
  readonly Node: VolumeNodeJson;
  /** The instant that the copy shows. */
  readonly Time: string;
  /** By the clock of the managers. */
  readonly AgeMs: number;
  /** How long the containers were paused for it. */
  readonly PauseMs: number;
  /** The size of the files of all its volumes. */
  readonly Bytes: number;
  readonly SentBytes: number;
}

/** The standby of a volume. */
export interface VolumeStandbyJson {
  /**
   * `fresh`, `late`, `starting` before the first copy, `missing`, `kept` if no service asks for new
   * copies, or `local` in a swarm of one node that keeps points.
   */
  readonly State: string;
  /** How old the copy may be. Absent in the state `kept`. */
  readonly EveryMs?: number | undefined;
  readonly MaxPauseMs?: number | undefined;
  /** Present if the volume should fail over by itself. */
  readonly AutoFailover?:
    | {
        readonly MaxAgeMs: number;
        /** Whether its services would run again without a command, if its node were lost now. */
        readonly Armed: boolean;
        /** Why it is not armed, with advice. */
        readonly Reason?: string | undefined;
        /** Whether its node holds a lease, so that a failover can fence it. */
        readonly HasFence: boolean;
        /** Whether its node is lost, and the leader is failing it over. */
        readonly InProgress?: boolean | undefined;
        /** Whether it came to its node by an automatic failover. */
        readonly HasFailedOver?: boolean | undefined;
      }
    | undefined;
  /** The copy that a failover would use. */
  readonly Copy?: StandbyCopyJson | undefined;
  /** How long recovery points are kept. */
  readonly KeepMs?: number | undefined;
  /**
   * The recovery points as of the last copy. `Bytes` is the disk space that they use in addition to
   * the copy.
   */
  readonly Points?:
    | {
        readonly Node: VolumeNodeJson;
        readonly Count: number;
        readonly Oldest: string;
        readonly Bytes: number;
      }
    | undefined;
  /** Why copies fail or are late, with advice. */
  readonly Problem?: string | undefined;
}

/** A standby copy that gets no further changes. */
export interface OtherStoreJson {
  /** `waggle-copy-ID`. Removing the volume of this name deletes the copy. */
  readonly Name: string;
  readonly Node: VolumeNodeJson;
  /**
   * When the copy will be deleted. Absent for a copy that the swarm merely discovered on the node,
   * which is never deleted automatically.
   */
  readonly Until?: string | undefined;
}

/**
 * An earlier state of a volume: a recovery point, or a whole volume left behind by a restore,
 * failover or move.
 */
export interface VolumeHistoryEntryJson {
  /**
   * Eight hexadecimal digits for a point. Otherwise `before-restore-ID`, `before-failover-ID` or
   * `on-NODE`.
   */
  readonly ID: string;
  /** Such as `before-revision-3`. */
  readonly Name?: string | undefined;
  /**
   * The instant of a point, or the last change of a whole volume. Absent if its node has not
   * responded.
   */
  readonly Time?: string | undefined;
  readonly AgeMs?: number | undefined;
  readonly Node: VolumeNodeJson;
  /** The standby copy that has the point, as `waggle-copy-ID`. Absent for a whole volume. */
  readonly Store?: string | undefined;
  /**
   * A snapshot id. Recovery points of different volumes show the same instant if they share either
   * `Moment` or `ID`.
   */
  readonly Moment?: string | undefined;
  /** The revision of its stack that had last run on these data, if that is recorded. */
  readonly Revision?: number | undefined;
  /** Whether it is the latest point of that copy, which a failover would use. */
  readonly WholeCopy?: boolean | undefined;
  /** The name under which the node has the data. */
  readonly Volume: string;
  /** The volumes that are restored together with this one. */
  readonly Others: readonly string[];
  /** The size of its files. For a point, also of those of the other volumes in the copy. */
  readonly Bytes?: number | undefined;
  /** The disk space that a recovery point uses in addition to the later ones. */
  readonly OwnBytes?: number | undefined;
  /** Present if a check has found damage that may affect it. */
  readonly Damage?: string | undefined;
}

/** A volume's recovery points and other copies, excluding the data in use. */
export interface VolumeHistoryJson {
  /** Latest first. */
  readonly Entries: readonly VolumeHistoryEntryJson[];
  readonly Warnings: readonly string[];
  /** Whether a node that has points has not responded. */
  readonly Incomplete?: boolean | undefined;
  /**
   * For an incomplete history: no point after this time is missing. Absent if that is not known.
   */
  readonly CompleteAfter?: string | undefined;
}

/** A move, an import, a restore or a failover that is in progress. */
export interface VolumeMoveJson {
  readonly ID: string;
  /** The same for volumes that move together. */
  readonly GroupID?: string | undefined;
  readonly To: VolumeNodeJson;
  /** `checking`, `stopping`, `copying` or `verifying`. */
  readonly Phase: string;
  readonly CopiedBytes: number;
  /** Whether the tasks still run, while a first copy is made. */
  readonly TasksRun?: boolean | undefined;
  /** Whether the data come from the standby copy on `To`. */
  readonly Failover?: boolean | undefined;
  /** For a failover: when its standby copy was taken. */
  readonly CopyTime?: string | undefined;
  /** Whether it is a restore, which sets the current data aside. */
  readonly Restore?: boolean | undefined;
  /** Why the last attempt failed. Another one follows. */
  readonly Problem?: string | undefined;
}

/** A task that mounts a volume, and should run but does not. */
export interface WaitingTaskJson {
  readonly Service: string;
  readonly State: string;
  /** Why it has no node, or why it or the task before it has failed. */
  readonly Problem?: string | undefined;
}

/**
 * A local volume whose tasks run only on its node; or a host path, named `SERVICE.SLOT:PATH`. Not
 * part of Docker's API.
 */
export interface PinnedVolumeJson {
  readonly Name: string;
  /** Absent if the volume was released (unpinned from its node). */
  readonly Node?: VolumeNodeJson | undefined;
  /**
   * When the volume was pinned to its node, or its data there was last replaced. Absent without
   * `Node`.
   */
  readonly Since?: string | undefined;
  /** Names of the services that mount it. */
  readonly Services: readonly string[];
  /**
   * The same for all volumes that tasks use together. They move together, and are copied at one
   * instant. It is the first of their names. Absent without `Node`.
   */
  readonly Group?: string | undefined;
  /**
   * For a cluster member's volume: the volumes and paths of the other members. Absent from lists.
   */
  readonly ClusterVolumes?: readonly string[] | undefined;
  /** Nodes that had it before. Each keeps its copy until a user removes it. */
  readonly FormerNodes: readonly VolumeNodeJson[];
  /** All nodes that have it now, also `Node`. */
  readonly Copies: readonly VolumeCopyJson[];
  /**
   * The nodes that do not respond. Only in a list with `size`, while it is undecided after a
   * recovery which copy is authoritative.
   */
  readonly SilentNodes?: readonly VolumeNodeJson[] | undefined;
  /** Whether it has a node, but no task has created it there yet. */
  readonly New?: boolean | undefined;
  /** The stack that created it. */
  readonly Stack?: string | undefined;
  /** The mount path in the container, for a volume or path that belongs to one replica. */
  readonly Target?: string | undefined;
  /** The registry images with which the services of stacks have last used it, also removed ones. */
  readonly LastImages?: readonly { readonly Service: string; readonly Image: string }[] | undefined;
  /**
   * True if the volume is not pinned. Without `all`, a list has such a volume only if a node has a
   * standby copy of it.
   */
  readonly Unpinned?: boolean | undefined;
  /** Absent if it has no standby copy, and needs none. */
  readonly Standby?: VolumeStandbyJson | undefined;
  readonly OtherStores?: readonly OtherStoreJson[] | undefined;
  readonly Move?: VolumeMoveJson | undefined;
  /** Why the last move or import failed. */
  readonly Failure?: string | undefined;
  /**
   * Whether no task starts until a user has chosen the data. `Failure`, `AwaitsBackup` or
   * `SilentNodes` and `Copies` say why.
   */
  readonly Blocked?: boolean | undefined;
  /** After a restore, until the volume has its data: when that backup was made. */
  readonly AwaitsBackup?: string | undefined;
  /** Up to ten of its tasks that should run and do not. */
  readonly Waiting?: readonly WaitingTaskJson[] | undefined;
  /** Only in the response to a move or an import: what the copy does not keep. */
  readonly Warnings?: readonly string[] | undefined;
}

/**
 * A metadata record between the archives of `volumes.exportTogether`. It has either `Progress` or
 * `Name`.
 */
export interface ExportNoteJson {
  /** What the node does while no archive has begun. */
  readonly Progress?: string | undefined;
  /** The volume whose archive follows. */
  readonly Name?: string | undefined;
  /**
   * Whether the archive is a consistent snapshot. If not, containers may have written while it was
   * read.
   */
  readonly Consistent?: boolean | undefined;
  /** What the archive lacks. */
  readonly Warning?: string | undefined;
  /** If `orFreshStandby` has taken the standby copy: the instant that this copy captures. */
  readonly CopiedAt?: string | undefined;
}
