/**
 * The capacity and free space of a file system, as available to non-root programs. A total of 0
 * means no limit.
 */
export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly totalInodes: number;
  readonly freeInodes: number;
}

/** A file system on which a node or its tasks keep data. */
export interface NodeDisk {
  readonly mountPoint: string;
  /** The disk space. Absent if the disk does not respond. */
  readonly room?: DiskSpace | undefined;
  /** True if the node or a task should write to the disk, but it is read-only. */
  readonly isReadOnly?: boolean | undefined;
}

/** An item that uses disk space on a node. */
export interface DiskUse {
  /** Such as `volume` or `images`. `DiskUseJson` of `@waggle/client` lists the kinds. */
  readonly kind: string;
  /** The item's name, if the node has several of this kind. */
  readonly name?: string | undefined;
  readonly mountPoint?: string | undefined;
  /** Absent if the node could not count it in time. */
  readonly bytes?: number | undefined;
}

/** A node's disks and disk usage. */
export interface DiskReport {
  readonly disks: readonly NodeDisk[];
  readonly uses: readonly DiskUse[];
  /** Warnings about data missing from the report. */
  readonly warnings: readonly string[];
}
