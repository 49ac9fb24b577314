import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { dataOriginSchema, setAsideDataSchema } from "./data-origin.ts";
import type { DataOrigin, SetAsideData } from "./data-origin.ts";
import { count, longText, objectId, requiredName, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";
import { standbySchema, type VolumeStandby } from "./standby.ts";

const LEFTOVER_TYPES = ["staging", "store", "copy"] as const;

const MOVE_PHASES = ["checking", "stopping", "copying", "verifying"] as const;

/** The restore-specific fields of a volume move. The data that a restore replaces is set aside. */
export interface VolumeRestore {
  /** The recovery point of `source`. Absent if `source` is a volume or an upload. */
  readonly point?: { readonly storeId: string; readonly id: string } | undefined;
  /** The instant that the restored data captures, if known. */
  readonly atMs?: number | undefined;
  /** The stack whose rollback this is a part of. */
  readonly stack?: string | undefined;
}

/**
 * A move, import, restore or failover in progress. Except during pre-copy (`isEarly`), the volume's
 * tasks are not scheduled until it ends.
 */
export interface VolumeMove {
  readonly id: string;
  /**
   * The id of the move that the user asked for, if several volumes move together. All of them
   * arrive, or none.
   */
  readonly groupId?: string | undefined;
  readonly toNodeId: string;
  /**
   * The volume to copy: this one, or the upload of an import. Absent: the target's own volume is
   * used as it is.
   */
  readonly source?: { readonly nodeId: string; readonly name: string } | undefined;
  /** Whether a volume of this name on the target is deleted. Otherwise the move fails. */
  readonly replaces: boolean;
  /**
   * Whether the move is in its pre-copy phase, in which it copies what it can while tasks may still
   * run and start.
   */
  readonly isEarly?: boolean | undefined;
  /**
   * Set for a failover: the data comes from this copy store on the target node, and captures the
   * instant `atMs`. `source` then refers to the target node.
   */
  readonly failover?:
    | {
        readonly storeId: string;
        readonly atMs: number;
        readonly allowsDamage?: boolean | undefined;
        /** Whether the copy store is not that of the standby, and has recovery points. */
        readonly hasPoints?: boolean | undefined;
        /** Only for an automatic failover: by this time, the volume's node was fenced. */
        readonly fencedAtMs?: number | undefined;
      }
    | undefined;
  readonly restore?: VolumeRestore | undefined;
  /** The origin of the data from a restore or failover, if its recovery point records one. */
  readonly origin?: DataOrigin | undefined;
  /** Counts from 1. Each attempt begins with the first phase. */
  readonly attempt: number;
  readonly phase: (typeof MOVE_PHASES)[number];
  /** Archive bytes copied in this attempt. */
  readonly copiedBytes: number;
  /** Why the last attempt failed, and when the first one did. */
  readonly problem?: { readonly message: string; readonly sinceMs: number } | undefined;
}

/** Temporary data that an ended move, import, restore or failover may have left on its target. */
export interface VolumeLeftover {
  /**
   * - `staging`: its staging volume.
   * - `store`: its temporary copy store.
   * - `copy`: what it has written into the volume itself, before it failed.
   */
  readonly type: (typeof LEFTOVER_TYPES)[number];
  readonly nodeId: string;
  readonly moveId: string;
}

/**
 * The replica that a volume or a host path belongs to. It is known by name, so it outlives its
 * service.
 */
export interface VolumeReplica {
  readonly service: string;
  readonly slot: number;
  /** The mount path in the container. */
  readonly target: string;
}

/** The image, with the digest of its registry, with which a service has last used a volume. */
export interface LastImage {
  readonly service: string;
  readonly image: string;
}

/** One node's copy of a volume. A field is absent if the node cannot determine it. */
export interface CopyInventoryEntry {
  readonly nodeId: string;
  readonly isEmpty?: boolean | undefined;
  /** The latest modification time, by that node's clock. */
  readonly changedAtMs?: number | undefined;
}

/** The result of querying the nodes for their copies of a volume. */
export interface CopyInventory {
  readonly copies: readonly CopyInventoryEntry[];
  /** The nodes that may have a copy, and have not answered. */
  readonly silentNodeIds: readonly string[];
}

/**
 * A volume pin: records which node holds the data of a local volume or writable host path. Tasks
 * that mount it run only on that node. The pin outlives its services.
 */
export interface Volume extends ObjectWithoutSpec {
  readonly kind: "volume";
  /** As in the Docker Engine; `SERVICE.SLOT:PATH` for a host path. The id follows from it. */
  readonly name: string;
  /**
   * The node that holds the data, which may since have been removed. Empty if the volume was
   * released (unpinned), so that its next task chooses a node.
   */
  readonly nodeId: string;
  /** When `nodeId` was set. Tasks that ran earlier say nothing about the data. */
  readonly sinceMs: number;
  /** Whether the node's Engine is known to have the volume. */
  readonly isCreated: boolean;
  /** Nodes that had the volume before, and kept their copy. */
  readonly formerNodeIds?: readonly string[] | undefined;
  readonly move?: VolumeMove | undefined;
  /**
   * Blocks all tasks that mount the volume. It is the ID of an import or restore that began to
   * overwrite the data, the ID of a move that a swarm recovery interrupted, or a marker for a
   * volume that waits for a backup or for the confirmation of its pin.
   */
  readonly partialImportId?: string | undefined;
  /** The target node of a move that a swarm recovery interrupted. That node may have newer data. */
  readonly newerNodeId?: string | undefined;
  /**
   * The copies found on the nodes. Set only after a recovery, while no task may start with the
   * data.
   */
  readonly survey?: CopyInventory | undefined;
  /**
   * The stack that created it. Empty: a service outside of stacks did. Absent: unknown, as for an
   * external volume.
   */
  readonly owner?: string | undefined;
  /** Absent for a volume that a spec names. */
  readonly replica?: VolumeReplica | undefined;
  /** Why the last move failed. */
  readonly failure?: string | undefined;
  /** What the leader still has to delete on nodes, oldest first. */
  readonly leftovers?: readonly VolumeLeftover[] | undefined;
  readonly standby?: VolumeStandby | undefined;
  /**
   * The origin of the data of the last restore or failover. `undone` includes the deployments which
   * that restore or failover undid.
   */
  readonly restoredFrom?: DataOrigin | undefined;
  /** Data that recent restores have set aside, oldest first. Users may have deleted it. */
  readonly asides?: readonly SetAsideData[] | undefined;
  /** A service that is deployed again gets the image that has written its data. */
  readonly lastImages?: readonly LastImage[] | undefined;
}

const leftoverSchema = record<VolumeLeftover>({
  type: oneOf(LEFTOVER_TYPES),
  nodeId: objectId,
  moveId: objectId,
});

/** Schema of {@link Volume}. */
export const volumeSchema: Schema<Volume> = record<Volume>({
  ...metaFields,
  kind: oneOf(["volume"]),
  name: requiredName,
  nodeId: shortText,
  sinceMs: number(),
  isCreated: flag,
  formerNodeIds: optional(list(objectId, LIST_ITEMS_MAX)),
  move: optional(
    record<VolumeMove>({
      id: objectId,
      groupId: optional(objectId),
      toNodeId: objectId,
      source: optional(record({ nodeId: objectId, name: requiredName })),
      replaces: flag,
      isEarly: optional(flag),
      failover: optional(
        record({
          storeId: objectId,
          atMs: number(),
          allowsDamage: optional(flag),
          hasPoints: optional(flag),
          fencedAtMs: optional(number()),
        }),
      ),
      restore: optional(
        record<VolumeRestore>({
          point: optional(record({ storeId: objectId, id: shortText })),
          atMs: optional(number()),
          stack: optional(shortText),
        }),
      ),
      origin: optional(dataOriginSchema),
      attempt: count,
      phase: oneOf(MOVE_PHASES),
      copiedBytes: count,
      problem: optional(record({ message: longText, sinceMs: number() })),
    }),
  ),
  partialImportId: optional(objectId),
  newerNodeId: optional(objectId),
  survey: optional(
    record<CopyInventory>({
      copies: list(
        record<CopyInventoryEntry>({
          nodeId: objectId,
          isEmpty: optional(flag),
          changedAtMs: optional(number()),
        }),
        LIST_ITEMS_MAX,
      ),
      silentNodeIds: list(objectId, LIST_ITEMS_MAX),
    }),
  ),
  owner: optional(shortText),
  replica: optional(record<VolumeReplica>({ service: shortText, slot: count, target: longText })),
  failure: optional(longText),
  leftovers: optional(list(leftoverSchema, LIST_ITEMS_MAX)),
  standby: optional(standbySchema),
  restoredFrom: optional(dataOriginSchema),
  asides: optional(list(setAsideDataSchema, LIST_ITEMS_MAX)),
  lastImages: optional(
    list(record<LastImage>({ service: shortText, image: shortText }), LIST_ITEMS_MAX),
    { since: 21 },
  ),
});

const FNV_OFFSET = 0x6c62272e07bb014262b821756295c58dn;
const FNV_PRIME = 0x1000000000000000000013bn;

/**
 * Derives a volume's ID as the 128-bit FNV-1a hash of its name, so planners need no random IDs and
 * two plans cannot both create the volume.
 */
export function volumeId(name: string): string {
  let hash = FNV_OFFSET;
  for (let at = 0; at < name.length; at++) {
    hash = BigInt.asUintN(128, (hash ^ BigInt(name.charCodeAt(at))) * FNV_PRIME);
  }
  return hash.toString(36).padStart(25, "0");
}
