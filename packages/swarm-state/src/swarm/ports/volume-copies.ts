import type { AdvanceRequest } from "./copy-barriers.ts";
import type { DataOrigin } from "../objects/data-origin.ts";
import type { Labels } from "../objects/fields.ts";
import type { ImageRequest } from "./image-request.ts";
import type { MoveAttempt } from "./volume-files.ts";

/** A volume in a copy. `identity` changes if the volume is deleted and recreated. */
export interface CopiedVolume {
  readonly name: string;
  readonly identity: string;
}

/** A request to copy some volumes into a copy store. */
export interface CopyRequest {
  /**
   * The copy store's ID, in object ID format. A copy store serves the volumes of one node: use a
   * new one after a move, import or failover.
   */
  readonly storeId: string;
  /** The volumes to copy at one instant. The copy store then has only these. */
  readonly names: readonly string[];
  /**
   * How long their containers may be paused. With 0 they are not, and the copy is consistent only
   * if none runs.
   */
  readonly maxPauseMs: number;
  /** Whether the node deletes the copy store by itself after a day without use. */
  readonly isTemporary: boolean;
  /** Reads and compares all files on both nodes, including those that seem unchanged. */
  readonly isThorough: boolean;
  /** Volumes of which another copy store may have the last copy. */
  readonly known?: readonly CopiedVolume[] | undefined;
  /**
   * The volumes that were restored since the copy store's copy. They may have another identity now.
   */
  readonly restored?: readonly string[] | undefined;
  /**
   * The current time by the manager's clock, for the time of the copy. Default: the clock of the
   * copy store's node.
   */
  readonly nowMs?: number | undefined;
  /**
   * How long the copy store keeps its earlier copies as recovery points. Default: it keeps none.
   * See `VolumePoints`.
   */
  readonly keepMs?: number | undefined;
  /** The name of this recovery point. Named points are exempt from thinning. */
  readonly name?: string | undefined;
  /**
   * The revision that has last run on the volumes. The copy store records it with this recovery
   * point.
   */
  readonly origin?: DataOrigin | undefined;
  /**
   * An ID shared by all copies that must capture the same instant. The sender then waits at each
   * `CopyBarrier`.
   */
  readonly moment?: string | undefined;
  /** With `moment`: pauses the containers even if their files seem idle. */
  readonly mustPause?: boolean | undefined;
}

/** A request for the changes since the copy `base`. */
export interface ChangesRequest extends CopyRequest {
  readonly base: string;
  /** Whether the receiver can read changes that are compressed with zstd. */
  readonly acceptsZstd?: boolean | undefined;
}

/** A copy that has arrived, and is on disk. */
export interface CopyResult {
  /** Time since the instant that the copy captures. */
  readonly ageMs: number;
  readonly pauseMs: number;
  /** The size of all files. */
  readonly bytes: number;
  readonly volumes: readonly CopiedVolume[];
}

/** The latest complete copy in a copy store. */
export interface StoredCopy {
  readonly names: readonly string[];
  /**
   * Identifies the base for the next incremental copy. Empty if all files must be resent, because
   * the copy store was modified manually or unpacked.
   */
  readonly base: string;
  /** What is wrong with its files, if anything. */
  readonly damage?: string | undefined;
}

/** A volume in a copy store, and the move for which it is unpacked into a staging volume. */
export interface CopyStage extends MoveAttempt {
  readonly name: string;
  /** The volume that the staging volume is for. Default: the one that was copied. */
  readonly into?: { readonly name: string; readonly labels?: Labels | undefined } | undefined;
}

/** How a copy store is unpacked. */
export interface UnpackOptions {
  /**
   * Whether the node first reads the files, and refuses damaged ones. Default: only if it has a
   * reason to suspect corruption.
   */
  readonly check?: "all" | "none" | undefined;
}

/** How a volume is renamed. */
export interface SetAsideOptions {
  readonly moveId: string;
  readonly as: string;
  /** Moves only the files, so that a swap can follow and the standby continues. */
  readonly keepsVolume?: boolean | undefined;
}

/** Called at least every few seconds while the work advances. */
export type Progress = () => void;

/**
 * Keeps copies of volumes up to date by sending what has changed. A _copy store_ always holds one
 * complete copy of some volumes, once its first copy has finished. No task can mount it. Usable if
 * `VolumeFiles.obstacle` finds nothing.
 *
 * Methods throw `TaskAccessError`: `unavailable` if a retry may help, `not-found` for a missing
 * volume or store, `unimplemented` for volumes beyond the limits, and else `failed`. A later call
 * for a copy store ends an earlier `receive`.
 */
export interface VolumeCopies {
  /** Describes the copy in a copy store. Returns `undefined` if there is no complete copy. */
  inspect(storeId: string): Promise<StoredCopy | undefined>;
  /**
   * Streams the changes to this node's volumes since the copy `base`. Yields at least every few
   * seconds.
   */
  changes(request: ChangesRequest): AsyncIterable<Uint8Array>;
  /** Advances an outgoing copy that has a `moment` through its barriers. */
  advance(request: AdvanceRequest): Promise<void>;
  /**
   * Applies all changes to the copy store, or none. Refuses a volume with another identity than in
   * the copy store, or in `known`.
   */
  receive(
    request: CopyRequest,
    changes: AsyncIterable<Uint8Array>,
    progress: Progress,
  ): Promise<CopyResult>;
  /** Copies the volumes of this node into a copy store of this node. */
  copyHere(request: CopyRequest, progress: Progress): Promise<CopyResult>;
  /**
   * Creates a complete staging volume from each copied volume, for `VolumeFiles.swap` or `pack`.
   * This needs no extra disk space and leaves the copy store intact. If the copy store keeps
   * recovery points and there is enough space, the staging volumes get their own files, so that the
   * recovery points survive the swap.
   */
  unpack(
    storeId: string,
    stages: readonly CopyStage[],
    progress: Progress,
    options?: UnpackOptions,
  ): Promise<void>;
  /** Loads the image of a task that will follow its volumes to this node. */
  loadImage(request: ImageRequest, progress: Progress): Promise<void>;
  /**
   * Renames a volume that no running container mounts. Does nothing if it is missing, or if this
   * move has brought it.
   */
  setAside(name: string, options: SetAsideOptions): Promise<void>;
  /** Deletes a copy store. What was unpacked from it stays. */
  remove(storeId: string): Promise<void>;
}

/** The name of the Engine volume that holds a copy store. */
export function storeVolumeName(storeId: string): string {
  return `waggle-copy-${storeId}`;
}

/** The id of the copy store in the volume of this name, if it has one. */
export function storeIdOf(volumeName: string): string | undefined {
  return /^waggle-copy-([\da-z]{25})$/.exec(volumeName)?.[1];
}

/** The two sides of a copy. */
export interface CopySides {
  readonly source: Pick<VolumeCopies, "changes">;
  readonly target: VolumeCopies;
  /** `VolumeAccess.copyFrom` for these sides. Without it, the data pass through the caller. */
  readonly direct?:
    | ((
        request: CopyRequest & { readonly base: string },
        progress: (bytes: number) => void,
      ) => Promise<CopyResult | undefined>)
    | undefined;
  /** The clock for `CopyRequest.nowMs`, which is read when the copy begins. */
  readonly now?: () => number;
}

/**
 * Brings a copy store of `target` up to date. `progress` gets the bytes that were sent since its
 * last call.
 * @throws TaskAccessError
 */
export async function copyVolumes(
  { source, target, direct, now }: CopySides,
  request: CopyRequest,
  progress: (bytes: number) => void,
): Promise<CopyResult> {
  const base = (await target.inspect(request.storeId))?.base ?? "";
  // The inspection can take seconds. A point must not seem older than it is.
  const current = (): CopyRequest => (now === undefined ? request : { ...request, nowMs: now() });
  const result = await direct?.({ ...current(), base }, progress);
  if (result !== undefined) return result;
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const data of source.changes({ ...request, base })) {
      progress(data.length);
      yield data;
    }
  }
  return target.receive(current(), counted(), () => progress(0));
}
