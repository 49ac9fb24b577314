import type { AdvanceRequest } from "./copy-barriers.ts";
import { followsCompose, IMAGE_LABEL, PULL_POLICY_LABEL } from "./objects/compose-rules.ts";
import type { ContainerSpec } from "./objects/container-spec.ts";
import type { DataOrigin } from "./objects/data-origin.ts";
import type { Labels } from "./objects/fields.ts";
import type { Task } from "./objects/task.ts";
import type { MoveAttempt } from "./volume-files.ts";

/** In `engine.features` of a node that answers the calls of {@link VolumeCopies}. */
export const VOLUME_COPIES_FEATURE = "volume-copies";

/** `identity` differs after the volume was deleted and created again. */
export interface CopiedVolume {
  readonly name: string;
  readonly identity: string;
}

/** One copy of some volumes, into a store. */
export interface CopyRequest {
  /** An id as objects have it. A store is for the volumes of one node: after a move, an import or a failover, use a new one. */
  readonly storeId: string;
  /** The volumes to copy at one instant. The store then has only these. */
  readonly names: readonly string[];
  /** How long their containers may be paused. With 0 they are not, and the copy is consistent only if none runs. */
  readonly maxPauseMs: number;
  /** Whether the node deletes the store by itself after a day without use. */
  readonly isTemporary: boolean;
  /** Reads and compares all files on both nodes, also those that seem unchanged. */
  readonly isThorough: boolean;
  /** Volumes of which another store may have the last copy. */
  readonly known?: readonly CopiedVolume[] | undefined;
  /** The volumes that were restored since the store's copy. They may have another identity now. */
  readonly restored?: readonly string[] | undefined;
  /** The present time by the manager's clock, for the time of the copy. Default: the clock of the store's node. */
  readonly nowMs?: number | undefined;
  /** How long the store keeps its earlier copies as points in time. Default: it keeps none. See `VolumePoints`. */
  readonly keepMs?: number | undefined;
  /** The name of this point. A point with a name is not thinned out. */
  readonly name?: string | undefined;
  /** The revision that has last run on the volumes. The store records it with this point. */
  readonly origin?: DataOrigin | undefined;
  /** The same id for all copies that must show one instant. The sender then waits at each `CopyBarrier`. */
  readonly moment?: string | undefined;
  /** With `moment`: pauses the containers even if their files seem idle. */
  readonly mustPause?: boolean | undefined;
}

/** A copy that has arrived, and is on disk. */
export interface CopyResult {
  /** Time since the instant that the copy shows. */
  readonly ageMs: number;
  readonly pauseMs: number;
  /** The size of all files. */
  readonly bytes: number;
  readonly volumes: readonly CopiedVolume[];
}

/** The whole copy in a store. */
export interface StoredCopy {
  readonly names: readonly string[];
  /** What the next changes build on. Empty if all files must be sent again: the store was changed by hand, or unpacked. */
  readonly base: string;
  /** What is wrong with its files, if anything. */
  readonly damage?: string | undefined;
}

/** A volume of a store, and the move whose stage it becomes. */
export interface CopyStage extends MoveAttempt {
  readonly name: string;
  /** The volume that the stage is for. Default: the one that was copied. Only for nodes with `VolumePoints`. */
  readonly into?: { readonly name: string; readonly labels?: Labels | undefined } | undefined;
}

/** How a store is unpacked. Nodes without `VolumePoints` ignore this. */
export interface UnpackOptions {
  /** Whether the node first reads the files, and refuses damaged ones. Default: only if it has a reason to doubt them. */
  readonly check?: "all" | "none" | undefined;
}

/** How a volume is renamed. */
export interface SetAsideOptions {
  readonly moveId: string;
  readonly as: string;
  /** Moves only the files, so that a swap can follow and the standby goes on. Only for nodes with `VolumePoints`. */
  readonly keepsVolume?: boolean | undefined;
}

/** What a node needs to load the image of a task. */
export interface ImageRequest extends Pick<ContainerSpec, "image" | "imageCopy" | "registryAuth"> {
  /** Whether the service comes from a Compose file. */
  readonly isCompose: boolean;
  /** With either, the node uses the image that it has. With `never`, it asks no registry. Default: it pulls a tag each time. */
  readonly pullPolicy?: "missing" | "never" | undefined;
  /** The name without the digest that a deployment has added. A node that lacks `image` uses its own image of this name. */
  readonly givenImage?: string | undefined;
}

/** Called at least every few seconds while the work advances. */
export type Progress = () => void;

/**
 * Keeps copies of volumes up to date by sending what has changed. A _store_ has one whole copy of some volumes at every
 * instant after its first. No task can mount it. Usable if `VolumeFiles.obstacle` finds nothing.
 *
 * Methods throw `TaskAccessError`: `unavailable` if a retry may help, `not-found` for a missing volume or store,
 * `unimplemented` for volumes beyond the limits, and else `failed`. A later call for a store ends an earlier `receive`.
 */
export interface VolumeCopies {
  /** `undefined` if the store has no whole copy. */
  inspect(storeId: string): Promise<StoredCopy | undefined>;
  /** What has changed in the volumes of this node since the copy `base`. Yields at least every few seconds. */
  changes(request: CopyRequest & { readonly base: string }): AsyncIterable<Uint8Array>;
  /** Leads a copy of this node with a `moment` through its barriers. Needs `VOLUME_MOMENTS_FEATURE`. */
  advance?(request: AdvanceRequest): Promise<void>;
  /** Applies all changes to the store, or none. Refuses a volume with another identity than in the store, or in `known`. */
  receive(
    request: CopyRequest,
    changes: AsyncIterable<Uint8Array>,
    progress: Progress,
  ): Promise<CopyResult>;
  /** Copies the volumes of this node into a store of this node. */
  copyHere(request: CopyRequest, progress: Progress): Promise<CopyResult>;
  /**
   * Makes a complete stage of each volume, for `VolumeFiles.swap` or `pack`. This needs no room, and the store stays whole.
   * If the store keeps points in time, and there is room, the stages get files of their own. So these points outlast the swap.
   */
  unpack(
    storeId: string,
    stages: readonly CopyStage[],
    progress: Progress,
    options?: UnpackOptions,
  ): Promise<void>;
  /** Loads the image of a task that will follow its volumes to this node. */
  loadImage(request: ImageRequest, progress: Progress): Promise<void>;
  /** Renames a volume that no running container mounts. Does nothing if it is missing, or if this move has brought it. */
  setAside(name: string, options: SetAsideOptions): Promise<void>;
  /** Deletes a store. What was unpacked from it stays. */
  remove(storeId: string): Promise<void>;
}

/** The name of the volume in which an Engine has a store. */
export function storeVolumeName(storeId: string): string {
  return `waggle-copy-${storeId}`;
}

/** The id of the store in the volume of this name, if it has one. */
export function storeIdOf(volumeName: string): string | undefined {
  return /^waggle-copy-([\da-z]{25})$/.exec(volumeName)?.[1];
}

/** The request for the image of a task. */
export function imageRequestOf({ spec, service }: Pick<Task, "spec" | "service">): ImageRequest {
  const { image, imageCopy, registryAuth } = spec.container;
  const request = { image, imageCopy, registryAuth, isCompose: followsCompose(service) };
  const { [PULL_POLICY_LABEL]: pullPolicy, [IMAGE_LABEL]: givenImage = "" } = service.labels;
  if (pullPolicy !== "missing" && pullPolicy !== "never") return request;
  return { ...request, pullPolicy, ...(image.startsWith(`${givenImage}@`) && { givenImage }) };
}

/** Brings a store of `target` up to date. `progress` gets the bytes that were sent since its last call. @throws TaskAccessError */
export async function copyVolumes(
  {
    source,
    target,
  }: { readonly source: Pick<VolumeCopies, "changes">; readonly target: VolumeCopies },
  request: CopyRequest,
  progress: (bytes: number) => void,
): Promise<CopyResult> {
  const base = (await target.inspect(request.storeId))?.base ?? "";
  async function* counted(): AsyncGenerator<Uint8Array> {
    for await (const data of source.changes({ ...request, base })) {
      progress(data.length);
      yield data;
    }
  }
  return target.receive(request, counted(), () => progress(0));
}
