/** One attempt of a move to write a volume. The volume keeps it as a label. */
export interface MoveAttempt {
  readonly moveId: string;
  readonly attempt: number;
}

/** Options of {@link VolumeFiles.stage}. */
export interface VolumeStageOptions extends MoveAttempt {
  /** The labels that the volume gets. */
  readonly labels: Readonly<Record<string, string>>;
}

/** Records that a volume is no longer pinned to this node. */
export interface VolumeDeparture {
  /** `Volume.sinceMs` while the volume was on this node. */
  readonly sinceMs: number;
  /** The name of its next node. */
  readonly to: string;
}

/**
 * Copies the files of volumes with all their attributes. New data are written beside the volume,
 * into a _staging volume_: the volume `stagingVolumeName`, which no task mounts. `VolumeAccess` can
 * read and discard it. Methods throw as those of `VolumeAccess` do.
 */
export interface VolumeFiles {
  /**
   * Why the node cannot use the other methods, such as `it does not run as root`. `undefined` if it
   * can.
   */
  obstacle(): Promise<string | undefined>;
  /** The content as a tar archive whose first entry is `./`. */
  pack(name: string): AsyncIterable<Uint8Array>;
  /**
   * Unpacks a whole archive into the staging volume of the move, and syncs it. Does not change the
   * volume. Resolves to warnings.
   */
  stage(
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options: VolumeStageOptions,
  ): Promise<readonly string[]>;
  /** `undefined` if the move has no complete staging volume. `swapping` also after the swap. */
  stateOf(moveId: string): Promise<"complete" | "swapping" | undefined>;
  /**
   * Yields progress heartbeats, and finally a digest of the contents and attributes of the files in
   * a volume or staging volume.
   */
  digests(name: string): AsyncIterable<string>;
  /**
   * Swaps the staged data into its volume. Repeating the call only completes the swap. The old data
   * remains in the staging volume.
   */
  swap(moveId: string, options: { readonly replaces: boolean }): Promise<void>;
  /**
   * Marks the volume as an old copy. The node then rejects tasks with that pin, which a recovery
   * may bring back.
   */
  leave(name: string, departure: VolumeDeparture): Promise<void>;
}
