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
  /** Only in a list with `size`, and if the node has answered in time. */
  readonly Bytes?: number | undefined;
  /** Likewise: whether it has no files. */
  readonly Empty?: boolean | undefined;
  /** Likewise: when its files last changed, by the clock of its node. Only a node that may read the files knows that. */
  readonly ChangedAt?: string | undefined;
  /** Likewise: whether it may have writes that the volume's own data lack. */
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
  /** `fresh`, `late`, `starting` before the first copy, `missing`, `kept` if no service asks for new copies, or `local` in a swarm of one node that keeps points. */
  readonly State: string;
  /** How old the copy may be. Absent in the state `kept`. */
  readonly EveryMs?: number | undefined;
  readonly MaxPauseMs?: number | undefined;
  /** The copy that a failover would use. */
  readonly Copy?: StandbyCopyJson | undefined;
  /** How long points in time are kept. */
  readonly KeepMs?: number | undefined;
  /** The points in time after the last copy. `Bytes` is the room that they take in addition to that. */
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
  /** When it is deleted. Absent if the swarm has only found it on the node, and leaves it there. */
  readonly Until?: string | undefined;
}

/** Data that a volume had: a point in time, or a whole volume that a restore, a failover or a move has left. @sealed */
export interface VolumeHistoryEntryJson {
  /** Eight hexadecimal digits for a point. Otherwise `before-restore-ID`, `before-failover-ID` or `on-NODE`. */
  readonly ID: string;
  /** Such as `before-revision-3`. */
  readonly Name?: string | undefined;
  /** The instant of a point, or the last change of a whole volume. Absent if its node has not answered. */
  readonly Time?: string | undefined;
  readonly AgeMs?: number | undefined;
  readonly Node: VolumeNodeJson;
  /** The standby copy that has the point, as `waggle-copy-ID`. Absent for a whole volume. */
  readonly Store?: string | undefined;
  /** The points of other volumes with this id show the same instant, as do those with the same `ID`. */
  readonly Moment?: string | undefined;
  /** The revision of its stack that had last run on these data, if that is recorded. */
  readonly Revision?: number | undefined;
  /** Whether it is the latest point of that copy, which a failover would use. */
  readonly WholeCopy?: boolean | undefined;
  /** The name under which the node has the data. */
  readonly Volume: string;
  /** The volumes that go back together with this one. */
  readonly Others: readonly string[];
  /** The size of its files. For a point, also of those of the other volumes in the copy. */
  readonly Bytes?: number | undefined;
  /** The room that a point takes in addition to the later ones. */
  readonly OwnBytes?: number | undefined;
  /** Present if a check has found damage that may affect it. */
  readonly Damage?: string | undefined;
}

/** What the nodes have of a volume, apart from the data in use. @sealed */
export interface VolumeHistoryJson {
  /** Latest first. */
  readonly Entries: readonly VolumeHistoryEntryJson[];
  readonly Warnings: readonly string[];
  /** Whether a node that has points has not answered. */
  readonly Incomplete?: boolean | undefined;
  /** Of an incomplete history: no point after this time is missing. Absent if that is not known. */
  readonly CompleteAfter?: string | undefined;
}

/** A move, an import, a restore or a failover that is under way. */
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
  /** Of a failover: the instant that its copy shows. */
  readonly CopyTime?: string | undefined;
  /** Whether it is a restore, which sets the present data aside. */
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

/** A local volume whose tasks run only on its node; or a path of the host, named `SERVICE.SLOT:PATH`. Not part of Docker's API. */
export interface PinnedVolumeJson {
  readonly Name: string;
  /** Absent if the volume was released. */
  readonly Node?: VolumeNodeJson | undefined;
  /** When it got its node, or other data there. Absent from earlier releases. */
  readonly Since?: string | undefined;
  /** Names of the services that mount it. */
  readonly Services: readonly string[];
  /**
   * The same for all volumes that tasks use together. They move together, and are copied at one instant. It is the first of
   * their names. Absent without `Node`, and from earlier releases.
   */
  readonly Group?: string | undefined;
  /** Of the volume of a cluster's member: the volumes and paths of the other members. Absent from lists, and from earlier releases. */
  readonly ClusterVolumes?: readonly string[] | undefined;
  /** Nodes that had it before. Each keeps its copy until a user removes it. */
  readonly FormerNodes: readonly VolumeNodeJson[];
  /** All nodes that have it now, also `Node`. Absent from earlier releases. */
  readonly Copies?: readonly VolumeCopyJson[] | undefined;
  /** Only in a list with `size`, while a recovery has left it open which copy counts: the nodes that do not answer. */
  readonly SilentNodes?: readonly VolumeNodeJson[] | undefined;
  /** Whether it has a node, but no task has created it there yet. */
  readonly New?: boolean | undefined;
  /** The stack that created it. */
  readonly Stack?: string | undefined;
  /** Of a volume or a path that belongs to one replica: where the container has it. */
  readonly Target?: string | undefined;
  /** No pin names it. Without `all`, a list has such a volume only if a node has a standby copy of it. */
  readonly Unpinned?: boolean | undefined;
  /** Absent if it has no standby copy, and needs none. */
  readonly Standby?: VolumeStandbyJson | undefined;
  readonly OtherStores?: readonly OtherStoreJson[] | undefined;
  readonly Move?: VolumeMoveJson | undefined;
  /** Why the last move or import failed. */
  readonly Failure?: string | undefined;
  /** Whether no task starts until a user has chosen the data. `Failure`, `AwaitsBackup` or `SilentNodes` and `Copies` say why. */
  readonly Blocked?: boolean | undefined;
  /** After a restore, until the volume has its data: when that backup was made. */
  readonly AwaitsBackup?: string | undefined;
  /** Up to ten of its tasks that should run and do not. */
  readonly Waiting?: readonly WaitingTaskJson[] | undefined;
  /** Only in the answer to a move or an import: what the copy does not keep. */
  readonly Warnings?: readonly string[] | undefined;
}

/** Stands between the archives of `volumes.exportTogether`. It has either `Progress` or `Name`. */
export interface ExportNoteJson {
  /** What the node does while no archive has begun. */
  readonly Progress?: string | undefined;
  /** The volume whose archive follows. */
  readonly Name?: string | undefined;
  /** Whether that archive shows one instant. If not, containers may have written while it was read. */
  readonly Consistent?: boolean | undefined;
  /** What the archive lacks. */
  readonly Warning?: string | undefined;
}
