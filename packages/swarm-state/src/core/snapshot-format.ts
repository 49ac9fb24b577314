/**
 * The format of a snapshot:
 *
 * ```
 * +----------------+-----------+-------------------------------+-------------+----------------+
 * | "WGSNAP"  6 B  | version   | records: length u32 LE, JSON  | length 0    | CRC-32 u32 LE  |
 * +----------------+-----------+-------------------------------+-------------+----------------+
 * ```
 *
 * The first record is the {@link SnapshotHeader}. The objects follow, sorted by kind and then by
 * id. The checksum covers all bytes before it.
 */
export const SNAPSHOT_MAGIC: readonly number[] = [0x57, 0x47, 0x53, 0x4e, 0x41, 0x50];

/** The first format version. A store writes a higher one if older releases must not read it. */
export const SNAPSHOT_VERSION = 1;

/** The first record of a snapshot. Each store adds fields of its own. */
export interface SnapshotHeader {
  readonly index: number;
  /** Number of objects of each kind. The objects follow in the same order of kinds. */
  readonly counts: Readonly<Record<string, number>>;
}
