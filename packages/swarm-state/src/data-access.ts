/** What a volume or a path of a node contains. A member is absent if the node cannot find it out in time. */
export interface DataFacts {
  readonly isEmpty?: boolean | undefined;
  /** On the disk. */
  readonly bytes?: number | undefined;
  /** The latest modification time of its files and folders, in Unix milliseconds by the clock of the node. */
  readonly changedAtMs?: number | undefined;
}

/** Measures and deletes the data of one node. All methods throw `TaskAccessError`. */
export interface DataAccess {
  /** @param place The name of a volume, or an absolute path. @returns `undefined` if the node does not have it. */
  measure(place: string): Promise<DataFacts | undefined>;
  /** Deletes a volume, if it exists. Fails with `unavailable` while a task that has not ended mounts it. */
  remove(name: string): Promise<void>;
}
