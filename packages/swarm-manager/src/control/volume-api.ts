import type { Labels, TaskState, Volume } from "@waggle/swarm-state";

/** A task that mounts a volume, and should run but does not. */
export interface WaitingTask {
  readonly service: string;
  readonly state: TaskState;
  /** Why it has no node, or why it or the task before it has failed. */
  readonly problem?: string | undefined;
}

/** A volume with its users. */
export interface VolumeView {
  readonly volume: Volume;
  /** Names of the services that mount it. */
  readonly services: readonly string[];
  /** At most ten. */
  readonly waiting?: readonly WaitingTask[] | undefined;
  /** The labels with which a service would create it. */
  readonly labels?: Labels | undefined;
}

/** A request to bring a volume to a node. The other volumes of its users come with it, unless `withoutCopy` is set. */
export interface VolumeMoveRequest {
  readonly name: string;
  readonly nodeId: string;
  /** Deletes a volume of this name that the node has. Default: the move fails then. */
  readonly replace?: boolean | undefined;
  /** Uses the volume that the node has, as it is. The volume needs no pin yet. Default: no. */
  readonly withoutCopy?: boolean | undefined;
  /** An import: the content comes from the node's volume `waggle-import-UPLOAD`, which is deleted afterwards. */
  readonly uploadId?: string | undefined;
}

/** Reads of pinned volumes. */
export interface VolumeReads {
  listVolumes(): Promise<readonly VolumeView[]>;
  getVolume(name: string): Promise<VolumeView>;
}

/** Writes of pinned volumes. */
export interface VolumeWrites {
  /**
   * Begins a move, which the leader carries out. It has ended when `Volume.move` is gone, and has failed if
   * `Volume.failure` is set then. A move to the volume's own node cancels the current one.
   */
  moveVolume(request: VolumeMoveRequest): Promise<Volume>;
  /** Removes the pin, so that the next task chooses a node. Deletes no data. Fails while a task runs with the volume. */
  releaseVolume(request: { readonly name: string }): Promise<void>;
}
