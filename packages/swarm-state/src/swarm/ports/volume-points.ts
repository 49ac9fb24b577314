import type { DataOrigin } from "../objects/data-origin.ts";
import type { CopyRequest, Progress } from "./volume-copies.ts";

/** A recovery point: the volumes of a copy store at one point in time. */
export interface VolumePoint {
  /** Eight hexadecimal digits. */
  readonly id: string;
  readonly atMs: number;
  /** The `name` in the request of its copy. */
  readonly name?: string | undefined;
  /**
   * The revision that had last run on the volumes when the copy began. Absent in data from
   * before 0.18.0.
   */
  readonly origin?: DataOrigin | undefined;
  /** An ID shared with the recovery points of other copy stores that capture the same instant. */
  readonly moment?: string | undefined;
  /** The size of all its files. */
  readonly bytes: number;
  /** The disk space that it uses in addition to later recovery points. */
  readonly ownBytes: number;
  /**
   * Corruption found by an integrity check. Only reading the recovery point shows whether its own
   * files are affected.
   */
  readonly damage?: string | undefined;
}

/** The recovery points and status of a copy store. */
export interface StoreHistory {
  readonly names: readonly string[];
  /** The recovery points, oldest first. The last one is the full copy. */
  readonly points: readonly VolumePoint[];
  /**
   * By volume, the latest modification time in the full copy, as `DataFacts` has it. Absent in
   * copies from before 0.12.0.
   */
  readonly changedAtMs?: Readonly<Record<string, number>> | undefined;
  /** When a full disk last forced the copy store to delete recovery points. */
  readonly gaveUpAtMs?: number | undefined;
}

/** One volume of a recovery point. */
export interface PointRequest {
  readonly storeId: string;
  readonly pointId: string;
  readonly name: string;
}

/** The disk on which a node keeps its volumes and copy stores. */
export interface CopySpace {
  /** The size of the largest temporary copy that fits. */
  readonly freeBytes: number;
  readonly usedBytes: number;
}

/** The temporary copy store of an export, before its copy begins. */
export interface TemporaryHoldRequest {
  readonly storeId: string;
  /** The move ids of the staging volumes that the export will unpack from it. */
  readonly moveIds: readonly string[];
  /**
   * The size of the copy. The node then refuses with the reason `disk-full`, unless that leaves the
   * free space that standby copies need.
   */
  readonly bytes?: number | undefined;
}

/** A hold on the latest copy in a copy store. `holdId` is new, and in object ID format. */
export interface CopyHoldRequest {
  readonly storeId: string;
  readonly holdId: string;
}

/** One volume of a held copy. */
export interface HeldVolume extends CopyHoldRequest {
  readonly name: string;
}

/**
 * What an export holds on a node. A hold on another node also ends when the connection to it does.
 */
export interface StoreHold {
  /** The instant that a held copy captures, if its copy store has recorded it. */
  readonly atMs?: number | undefined;
  /** Ends the hold. Never rejects. */
  release(): Promise<void>;
}

/**
 * Access to the recovery points (points in time) of a node's copy stores. A copy store's full copy
 * is its latest recovery point; with `CopyRequest.keepMs`, it also retains earlier ones. Methods
 * throw like those of `VolumeCopies`.
 */
export interface VolumePoints {
  /**
   * Lists a copy store's recovery points, or returns `undefined` if it has no copy. Does not
   * interfere with other calls.
   */
  history(storeId: string): Promise<StoreHistory | undefined>;
  /**
   * Streams a volume of a recovery point as changes for `VolumeCopies.receive` into another copy
   * store. It ends with the reason `damaged` if a file differs from the original. Meanwhile, other
   * calls for the copy store fail with the reason `store-is-read`. The exception is `unpack`, which
   * aborts the read.
   */
  read(request: PointRequest): AsyncIterable<Uint8Array>;
  /**
   * Reads and checks the next part of the copy store, if that is due. `inspect` and `history` then
   * show any damage. It also deletes old recovery points if the disk is nearly full. Call it about
   * once a minute.
   */
  check(storeId: string, progress: Progress): Promise<void>;
  /**
   * Streams a whole copy store with its recovery points, for `receiveStore`. Does not interfere
   * with other calls, and fails if the copy store changes meanwhile.
   */
  sendStore(storeId: string): AsyncIterable<Uint8Array>;
  /**
   * Creates a copy store with a new id from what `sendStore` yields. The copy store has no copy
   * until it is whole, checked and on disk.
   */
  receiveStore(
    request: Pick<CopyRequest, "storeId" | "names">,
    data: AsyncIterable<Uint8Array>,
    progress: Progress,
  ): Promise<void>;
  /**
   * Measures the disk, which scans no files. Returns `undefined` while an export holds a temporary
   * copy there, because that space will be free again.
   */
  space(): Promise<CopySpace | undefined>;
  /**
   * Ties a temporary copy store and its staging volumes to a hold: the node keeps them at any age,
   * and deletes them when the hold ends.
   */
  holdTemporary(request: TemporaryHoldRequest, progress: Progress): Promise<StoreHold>;
  /**
   * Keeps the latest copy of a copy store readable for `packHeld`, while later copies arrive. This
   * takes only the disk space of their changes, and blocks no other call. The hold ends early if
   * the copy store needs that space, or is unpacked or removed.
   */
  holdCopy(request: CopyHoldRequest, progress: Progress): Promise<StoreHold>;
  /**
   * Streams a volume of a held copy as a tar archive. It ends with the reason `damaged` if a file
   * differs from the original.
   */
  packHeld(request: HeldVolume, progress: Progress): AsyncIterable<Uint8Array>;
}
