/** The room of a file system for programs that are not root. A total of 0 means that it has no such limit. */
export interface DiskRoom {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly totalInodes: number;
  readonly freeInodes: number;
}

/** A file system on which a node or its tasks keep data. */
export interface NodeDisk {
  readonly mountPoint: string;
  /** Absent if the disk does not answer. */
  readonly room?: DiskRoom | undefined;
  /** True if the node or a task should write to the disk, but it is read-only. */
  readonly isReadOnly?: boolean | undefined;
}

/** Something that takes room on a node. */
export interface DiskUse {
  /** Such as `volume` or `images`. `DiskUseJson` of `@waggle/client` lists the kinds. */
  readonly kind: string;
  /** Which one, if the node has several of the kind. */
  readonly name?: string | undefined;
  readonly mountPoint?: string | undefined;
  /** Absent if the node could not count it in time. */
  readonly bytes?: number | undefined;
}

/** The disks of a node, and what takes their room. */
export interface DiskReport {
  readonly disks: readonly NodeDisk[];
  readonly uses: readonly DiskUse[];
  /** What the report lacks, and why. */
  readonly warnings: readonly string[];
}
