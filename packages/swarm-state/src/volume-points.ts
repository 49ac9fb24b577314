import type { DataOrigin } from "./objects/data-origin.ts";
import type { CopyRequest, Progress } from "./volume-copies.ts";

/** In `engine.features` of a node that answers the calls of {@link VolumePoints}. */
export const VOLUME_POINTS_FEATURE = "volume-points";

/** In `engine.features` of a node that also answers `sendStore` and `receiveStore`. */
export const STORE_TRANSFERS_FEATURE = "store-transfers";

/** The volumes of a store at one instant. */
export interface VolumePoint {
  /** Eight hexadecimal digits. */
  readonly id: string;
  readonly atMs: number;
  /** The `name` in the request of its copy. */
  readonly name?: string | undefined;
  /** The revision that had last run on the volumes when the copy began. Earlier releases recorded none. */
  readonly origin?: DataOrigin | undefined;
  /** The points of other stores with this id show the same instant. */
  readonly moment?: string | undefined;
  /** The size of all its files. */
  readonly bytes: number;
  /** The room that it takes in addition to the later points. */
  readonly ownBytes: number;
  /** What a check has found. Only reading the point shows whether its own files are affected. */
  readonly damage?: string | undefined;
}

/** What a store says about itself. */
export interface StoreHistory {
  readonly names: readonly string[];
  /** Oldest first. The last one is the whole copy. */
  readonly points: readonly VolumePoint[];
  /** By volume, the latest modification time in the whole copy, as `DataFacts` has it. Copies of earlier releases have none. */
  readonly changedAtMs?: Readonly<Record<string, number>> | undefined;
  /** When a full disk last made the store give up points. */
  readonly gaveUpAtMs?: number | undefined;
}

/** One volume of a point. */
export interface PointRequest {
  readonly storeId: string;
  readonly pointId: string;
  readonly name: string;
}

/**
 * The points in time of a node's stores. The whole copy of a store is its latest point. With `CopyRequest.keepMs`, the
 * store also keeps the copies before it. Methods throw as those of `VolumeCopies` do.
 */
export interface VolumePoints {
  /** `undefined` if the store has no copy. This call disturbs no other. */
  history(storeId: string): Promise<StoreHistory | undefined>;
  /**
   * The volume as changes for `VolumeCopies.receive` into another store. It ends with the reason `damaged` if a file differs
   * from the original. Meanwhile, other calls for the store fail with the reason `store-is-read`. Only `unpack` ends it.
   */
  read(request: PointRequest): AsyncIterable<Uint8Array>;
  /**
   * Reads and checks the next part of the store, if that is due. `inspect` and `history` then show any damage. It also gives
   * up old points if the disk is nearly full. Call it about once a minute.
   */
  check(storeId: string, progress: Progress): Promise<void>;
  /** The whole store with its points, for `receiveStore`. This call disturbs no other. It fails if the store changes meanwhile. */
  sendStore?(storeId: string): AsyncIterable<Uint8Array>;
  /** Creates a store with a new id from what `sendStore` yields. The store has no copy until it is whole, checked and on disk. */
  receiveStore?(
    request: Pick<CopyRequest, "storeId" | "names">,
    data: AsyncIterable<Uint8Array>,
    progress: Progress,
  ): Promise<void>;
}
