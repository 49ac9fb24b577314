// The five operations that a `VolumeMove` stores. Only this file knows their encoding.
import type { DataOrigin } from "./data-origin.ts";
import type { Volume, VolumeMove, VolumeRestore } from "./volume.ts";

/** A volume on a node, from which an operation reads. */
export type DataSource = NonNullable<VolumeMove["source"]>;

/** Replaces the data with a recovery point, another volume or an upload, and sets them aside. */
export interface RestoreOperation extends VolumeRestore {
  readonly type: "restore";
  readonly source: DataSource;
  readonly origin?: DataOrigin | undefined;
}

/** Starts the volume from a copy store on the target node. */
export interface FailoverOperation extends NonNullable<VolumeMove["failover"]> {
  readonly type: "failover";
  /** False for a volume that no task had created when the copy was made. */
  readonly isCopied: boolean;
  readonly origin?: DataOrigin | undefined;
}

/** What a volume's `move` does. Each operation ends with a new pin on the target node. */
export type VolumeOperation =
  /** Copies the volume from its node. */
  | { readonly type: "move"; readonly fromNodeId: string }
  /** Uses the volume that the target node has. */
  | { readonly type: "no-copy" }
  /** Uses an upload, which is in the staging volume on the target node. */
  | { readonly type: "import" }
  | RestoreOperation
  | FailoverOperation;

/** The fields that all operations begin with. */
export type MoveStart = Pick<VolumeMove, "id" | "groupId" | "toNodeId" | "replaces" | "isEarly">;

type NamedMove = Pick<Volume, "name" | "move">;

/**
 * Returns the name of a staging volume, which holds the new data of an operation until they replace
 * the old data.
 */
export function stagingVolumeName(moveId: string): string {
  return `waggle-import-${moveId}`;
}

/** The volume's operation in progress, if it has one. */
export function operationOf(volume: NamedMove & { readonly move: VolumeMove }): VolumeOperation;
export function operationOf(volume: NamedMove): VolumeOperation | undefined;
export function operationOf({ name, move }: NamedMove): VolumeOperation | undefined {
  if (move === undefined) return undefined;
  const { source, failover, restore, origin } = move;
  if (failover !== undefined) {
    return { ...failover, type: "failover", isCopied: source !== undefined, origin };
  }
  if (restore !== undefined) {
    return { ...restore, type: "restore", source: source ?? uploadOf(move), origin };
  }
  if (source === undefined) return { type: "no-copy" };
  return source.name === name ? { type: "move", fromNodeId: source.nodeId } : { type: "import" };
}

/** Where the volume's operation reads its data. `undefined` if it brings none. */
export function dataSourceOf({ move }: NamedMove): DataSource | undefined {
  return move?.source;
}

/** Creates the `move` that stores a new operation of the volume `name`. */
export function createMove(name: string, start: MoveStart, operation: VolumeOperation): VolumeMove {
  const move = { ...start, attempt: 0, phase: "checking", copiedBytes: 0 } as const;
  switch (operation.type) {
    case "move":
      return { ...move, source: { nodeId: operation.fromNodeId, name } };
    case "no-copy":
      return move;
    case "import":
      return { ...move, source: uploadOf(start) };
    case "restore": {
      const { type: _type, source, origin, ...restore } = operation;
      return { ...move, source, origin, restore };
    }
    case "failover": {
      const { type: _type, isCopied, origin, ...failover } = operation;
      const source = isCopied ? { nodeId: start.toNodeId, name } : undefined;
      return { ...move, source, origin, failover };
    }
  }
}

function uploadOf({ id, toNodeId }: MoveStart): DataSource {
  return { nodeId: toNodeId, name: stagingVolumeName(id) };
}
