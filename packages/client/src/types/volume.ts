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
  /** `fresh`, `late`, `starting` before the first copy, `missing`, or `kept` if no service asks for new copies. */
  readonly State: string;
  /** How old the copy may be. Absent in the state `kept`. */
  readonly EveryMs?: number | undefined;
  readonly MaxPauseMs?: number | undefined;
  /** The copy that a failover would use. */
  readonly Copy?: StandbyCopyJson | undefined;
  /** Why copies fail or are late, with advice. */
  readonly Problem?: string | undefined;
}

/** A move, an import or a failover that is under way. */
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
  /** Names of the services that mount it. */
  readonly Services: readonly string[];
  /**
   * The same for all volumes that tasks use together. They move together, and are copied at one instant. It is the first of
   * their names. Absent without `Node`, and from earlier releases.
   */
  readonly Group?: string | undefined;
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
  /** Only in a list with `all`: nodes have it, but no pin names it. */
  readonly Unpinned?: boolean | undefined;
  /** Absent if it has no standby copy, and needs none. */
  readonly Standby?: VolumeStandbyJson | undefined;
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
