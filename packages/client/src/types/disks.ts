// The response of `GET /disks`, which is not part of Docker's API.

/** A node's disks and what uses their space. */
export interface NodeDisksJson {
  readonly ID: string;
  readonly Hostname: string;
  /** Why the node has not responded. The lists are empty then. */
  readonly Error?: string;
  readonly Disks: readonly DiskJson[];
  readonly Uses: readonly DiskUseJson[];
  /** What the response lacks, and why. */
  readonly Warnings: readonly string[];
}

/** A file system on which a node or its tasks keep data. */
export interface DiskJson {
  readonly MountPoint: string;
  /**
   * The disk space and inodes available to non-root processes. A total of 0 means no limit. `null`
   * if the disk does not respond.
   */
  readonly Room: Readonly<
    Record<"TotalBytes" | "FreeBytes" | "TotalInodes" | "FreeInodes", number>
  > | null;
  /** True if the node or a task should write to the disk, but it is read-only. Otherwise absent. */
  readonly ReadOnly?: boolean;
}

/** An item that uses disk space on a node. */
export interface DiskUseJson {
  /**
   * `volume`, `other-volume`, `path`, `copy`, `images`, `build-cache`, `containers`, `logs`,
   * `kept-logs`, `uploads`, `shared-blobs`, `bundles` or `state`. Later releases may report other
   * kinds.
   */
  readonly Kind: string;
  /**
   * The volume, path or service. Empty for a sum. Users other than administrators get only sums.
   */
  readonly Name: string;
  /** Empty if it is not known. */
  readonly MountPoint: string;
  /** The size. `null` if the node could not measure it. */
  readonly Bytes: number | null;
}
