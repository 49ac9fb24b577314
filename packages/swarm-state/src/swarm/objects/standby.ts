import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import type { TaskAccessErrorReason } from "../ports/task-access.ts";
import { automaticFailoverSchema, volumeLeaseSchema, volumeOutageSchema } from "./failover.ts";
import type { AutomaticFailover, VolumeLease, VolumeOutage } from "./failover.ts";
import { count, longText, objectId, shortText } from "./fields.ts";

/**
 * Service label with a duration such as `5m`: another node keeps a copy of its volumes that is at
 * most this old.
 */
export const STANDBY_EVERY_LABEL = "waggle.standby.every";

/**
 * Service label with a duration: how long its containers may be paused for a standby copy. Default:
 * `5s`.
 */
export const STANDBY_MAX_PAUSE_LABEL = "waggle.standby.max-pause";

/**
 * Service label with a duration such as `7d`: how long earlier standby copies are kept as recovery
 * points. Default: not at all.
 */
export const STANDBY_KEEP_LABEL = "waggle.standby.keep";

/**
 * Identifies a copy store: the place on a node that holds a copy of some volumes. See
 * `VolumeCopies`.
 */
export interface VolumeStore {
  readonly nodeId: string;
  readonly storeId: string;
}

/**
 * A copy store that receives no more copies. It is deleted at `untilMs`, or later if it may then
 * hold the only remaining copy.
 */
export interface RetiredCopyStore extends VolumeStore {
  readonly untilMs: number;
  /**
   * The instant of its last recorded copy. Absent in data from before 0.18.0.
   */
  readonly lastAtMs?: number | undefined;
}

/**
 * A summary of a copy store's recovery points (points in time), as reported after its last copy.
 */
export interface StandbyPoints {
  readonly keepMs: number;
  readonly count: number;
  readonly oldestAtMs: number;
  /** The disk space that they use in addition to the latest copy. */
  readonly bytes: number;
  /** When a full disk last forced the copy store to delete recovery points. */
  readonly gaveUpAtMs?: number | undefined;
  /** The time of the latest recovery point that may be damaged. */
  readonly damagedAtMs?: number | undefined;
  /**
   * `askedAtMs` of the last `DeploymentPoint` that was taken. Only leaders before state version 17
   * write it.
   */
  readonly askedAtMs?: number | undefined;
}

/** The latest complete standby copy of a volume group. */
export interface StandbyCopy extends VolumeStore {
  /** The instant that the copy captures. The copy store may hold a later one. */
  readonly atMs: number;
  readonly pauseMs: number;
  readonly tookMs: number;
  readonly sentBytes: number;
  /** The size of all files of the group. */
  readonly bytes: number;
  /** When all files were last compared. */
  readonly comparedAtMs: number;
  /**
   * The pin that was copied, and the identity of its volume. No other volume of that pin may
   * replace the copy.
   */
  readonly source?: { readonly sinceMs: number; readonly identity: string } | undefined;
  /** Whether the copy store was missing at the last check. */
  readonly isLost?: boolean | undefined;
  /**
   * Whether the last check has found a file that differs from its original. The next copy repairs
   * that.
   */
  readonly isDamaged?: boolean | undefined;
  /**
   * Present if the copy store keeps recovery points. Only then can it be on the node of the
   * volumes.
   */
  readonly points?: StandbyPoints | undefined;
}

/**
 * The combined standby settings from the labels of a volume group's services: the shortest
 * durations, but the longest `keepMs`.
 */
export interface StandbySettings {
  readonly everyMs: number;
  readonly maxPauseMs: number;
  readonly keepMs?: number | undefined;
  /** Present if the volume should fail over by itself, to a copy of at most this age. */
  readonly failover?: { readonly maxAgeMs: number } | undefined;
}

/** Why no standby copy is made. */
export interface StandbyProblem {
  /** A user-facing message, with advice. */
  readonly message: string;
  /** When the first attempt failed. */
  readonly sinceMs: number;
  /**
   * The reason of the last attempt's error, if it had one. Absent in data from before 0.11.6.
   */
  readonly reason?: TaskAccessErrorReason | undefined;
  /** The node that has answered with that error. */
  readonly nodeId?: string | undefined;
}

/** The transfer of a copy store and its recovery points to another node, where it gets a new ID. */
export interface StoreTransfer {
  readonly from: VolumeStore;
  /** The copy store that the current attempt fills. */
  readonly to?: VolumeStore | undefined;
  readonly sentBytes: number;
  /**
   * When `to` replaced `from` in the standby. `from` stays a little longer, for requests that have
   * chosen it.
   */
  readonly doneAtMs?: number | undefined;
  /** Why the last attempt failed, and the times of the first and the last failure. */
  readonly problem?:
    | { readonly message: string; readonly sinceMs: number; readonly atMs: number }
    | undefined;
}

/** The standby of a volume. The leader writes it, for all volumes of a group at once. */
export interface VolumeStandby {
  /** Absent if no service asks for copies now. */
  readonly settings?: StandbySettings | undefined;
  /**
   * The name of a service that requested the standby. The standby ends when this service mounts the
   * group without requesting one.
   */
  readonly askedBy?: string | undefined;
  /**
   * The copy store for the next copy. `pins` is a hash of the group's pins: other pins need another
   * copy store.
   */
  readonly target?: (VolumeStore & { readonly pins: string }) | undefined;
  readonly copy?: StandbyCopy | undefined;
  readonly problem?: StandbyProblem | undefined;
  /** Present while an automatic failover is possible. */
  readonly lease?: VolumeLease | undefined;
  /** Present if an automatic failover has written the current pin. */
  readonly lastFailover?: AutomaticFailover | undefined;
  /** The last outage of a volume that asks for automatic failover. */
  readonly outage?: VolumeOutage | undefined;
  /** Present while a copy that begins after this time is wanted ahead of its schedule. */
  readonly requestedAtMs?: number | undefined;
  /** Retired copy stores, oldest first. */
  readonly earlier?: readonly RetiredCopyStore[] | undefined;
  readonly transfers?: readonly StoreTransfer[] | undefined;
  /** Copy stores that are pending deletion. */
  readonly obsolete?: readonly VolumeStore[] | undefined;
  /**
   * The pins that a move, import, restore or failover has ended. Their nodes have not marked their
   * volume as an old copy yet.
   */
  readonly departures?:
    | readonly { readonly nodeId: string; readonly sinceMs: number }[]
    | undefined;
}

const storeFields = { nodeId: objectId, storeId: objectId };

export const standbySettingsSchema: Schema<StandbySettings> = record<StandbySettings>({
  everyMs: count,
  maxPauseMs: count,
  keepMs: optional(count),
  failover: optional(record({ maxAgeMs: count })),
});

const retiredCopyStoreSchema = record<RetiredCopyStore>({
  ...storeFields,
  untilMs: number(),
  lastAtMs: optional(number()),
});

const pointsSchema = record<StandbyPoints>({
  keepMs: count,
  count,
  oldestAtMs: number(),
  bytes: count,
  gaveUpAtMs: optional(number()),
  damagedAtMs: optional(number()),
  askedAtMs: optional(number()),
});

const transferSchema = record<StoreTransfer>({
  from: record(storeFields),
  to: optional(record(storeFields)),
  sentBytes: count,
  doneAtMs: optional(number()),
  problem: optional(record({ message: longText, sinceMs: number(), atMs: number() })),
});

export const standbySchema: Schema<VolumeStandby> = record<VolumeStandby>({
  settings: optional(standbySettingsSchema),
  askedBy: optional(shortText),
  target: optional(record({ ...storeFields, pins: shortText })),
  copy: optional(
    record<StandbyCopy>({
      ...storeFields,
      atMs: number(),
      pauseMs: number(),
      tookMs: number(),
      sentBytes: count,
      bytes: count,
      comparedAtMs: number(),
      source: optional(record({ sinceMs: number(), identity: shortText })),
      isLost: optional(flag),
      isDamaged: optional(flag),
      points: optional(pointsSchema),
    }),
  ),
  problem: optional(
    record<StandbyProblem>({
      message: longText,
      sinceMs: number(),
      // A leader of a later release may know more reasons.
      reason: optional(shortText as Schema<TaskAccessErrorReason>),
      nodeId: optional(objectId),
    }),
  ),
  lease: optional(volumeLeaseSchema),
  lastFailover: optional(automaticFailoverSchema),
  // These two need no new state version: a leader that does not know them keeps them unchanged.
  outage: optional(volumeOutageSchema),
  requestedAtMs: optional(number()),
  earlier: optional(list(retiredCopyStoreSchema, LIST_ITEMS_MAX)),
  transfers: optional(list(transferSchema, LIST_ITEMS_MAX)),
  obsolete: optional(list(record(storeFields), LIST_ITEMS_MAX)),
  departures: optional(list(record({ nodeId: objectId, sinceMs: number() }), LIST_ITEMS_MAX)),
});
