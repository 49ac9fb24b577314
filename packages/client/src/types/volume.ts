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
}

/** A move or an import that is under way. */
export interface VolumeMoveJson {
  readonly ID: string;
  /** The same for volumes that move together. */
  readonly GroupID?: string | undefined;
  readonly To: VolumeNodeJson;
  /** `checking`, `stopping`, `copying` or `verifying`. */
  readonly Phase: string;
  readonly CopiedBytes: number;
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
  /** Nodes that had it before. Each keeps its copy until a user removes it. */
  readonly FormerNodes: readonly VolumeNodeJson[];
  /** All nodes that have it now, also `Node`. Absent from earlier releases. */
  readonly Copies?: readonly VolumeCopyJson[] | undefined;
  /** The stack that created it. */
  readonly Stack?: string | undefined;
  /** Of a volume or a path that belongs to one replica: where the container has it. */
  readonly Target?: string | undefined;
  /** Only in a list with `all`: nodes have it, but no pin names it. */
  readonly Unpinned?: boolean | undefined;
  readonly Move?: VolumeMoveJson | undefined;
  /** Why the last move or import failed. */
  readonly Failure?: string | undefined;
  /** Whether no task starts until a user has chosen the data. `Failure` says why. */
  readonly Blocked?: boolean | undefined;
  /** Up to ten of its tasks that should run and do not. */
  readonly Waiting?: readonly WaitingTaskJson[] | undefined;
  /** Only in the answer to a move or an import: what the copy does not keep. */
  readonly Warnings?: readonly string[] | undefined;
}
