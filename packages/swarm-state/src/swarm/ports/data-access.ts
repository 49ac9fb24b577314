/**
 * Size and modification time of a volume or host path. A field is absent if the node cannot
 * determine it in time.
 */
export interface DataFacts {
  readonly isEmpty?: boolean | undefined;
  /** Size on disk. */
  readonly bytes?: number | undefined;
  /**
   * The latest modification time of its files and folders, in Unix milliseconds by the clock of the
   * node.
   */
  readonly changedAtMs?: number | undefined;
}

/** Measures and deletes the data of one node. All methods throw `TaskAccessError`. */
export interface NodeDataAccess {
  /**
   * Measures a volume or host path.
   * @param place A volume name, or an absolute path.
   * @returns `undefined` if it does not exist on the node.
   */
  measure(place: string): Promise<DataFacts | undefined>;
  /**
   * Deletes a volume, if it exists. Fails with `unavailable` while a task that has not ended mounts
   * it.
   */
  remove(name: string): Promise<void>;
}
