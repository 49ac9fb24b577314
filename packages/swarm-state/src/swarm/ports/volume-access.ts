import type { Node } from "../objects/node.ts";
import type { CopyRequest, CopyResult, VolumeCopies } from "./volume-copies.ts";
import type { MoveAttempt, VolumeFiles } from "./volume-files.ts";
import type { VolumePoints } from "./volume-points.ts";

/**
 * Feature flag in `engine.features`: the node offers {@link VolumeAccess} and checks
 * `Task.requiredVolumes`. Absent without a Docker Engine, and while the Engine is down.
 */
export const VOLUMES_FEATURE = "volumes";

/** A volume in the Docker Engine of a node. */
export interface VolumeFacts {
  /** Identifies the physical volume. Equal on nodes that share an Engine; empty if unknown. */
  readonly identity: string;
  /** Whether the Engine keeps its data itself. Otherwise a driver or a mount does. */
  readonly isLocal: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** The move that wrote it, if any. */
  readonly moveId?: string | undefined;
  /** Names of the running containers that mount it. */
  readonly users: readonly string[];
}

/** Options of {@link VolumeAccess.write}. */
export interface VolumeWriteOptions extends MoveAttempt {
  /**
   * Whether to delete an existing volume. That of an earlier attempt of the move is deleted only if
   * no task has used it.
   */
  readonly replaces: boolean;
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * The volumes of one node. All methods throw `TaskAccessError`; only `unavailable` is worth a
 * retry.
 */
export interface VolumeAccess {
  /**
   * Direct file access, the preferred copy method. `read`, `write` and `checksums` go through the
   * Engine, which loses attributes and refuses some links.
   */
  readonly files: VolumeFiles;
  readonly copies: VolumeCopies;
  readonly points: VolumePoints;
  /**
   * Has this node fetch the changes from `source` itself, and receive them. Resolves to `undefined`
   * if these nodes cannot do that; nothing has happened then. Only a manager has this method.
   * @param progress - Gets the bytes that have arrived since its last call.
   */
  readonly copyFrom?: (
    source: Node,
    request: CopyRequest & { readonly base: string },
    progress: (bytes: number) => void,
  ) => Promise<CopyResult | undefined>;
  /** `undefined` if the node has no such volume. */
  inspect(name: string): Promise<VolumeFacts | undefined>;
  /** The content as a tar archive whose first entry is `./`. */
  read(name: string): AsyncIterable<Uint8Array>;
  /**
   * Creates the volume from a tar archive. After an error it is deleted, if the node is still able
   * to.
   */
  write(
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options: VolumeWriteOptions,
  ): Promise<void>;
  /**
   * Yields running checksums of the files, including their owners and modes. The last one covers
   * all files.
   */
  checksums(name: string): AsyncIterable<string>;
  /** Deletes the volume if this move wrote it, and no task has used it. */
  discard(name: string, moveId: string): Promise<void>;
}
