import { LIST_ITEMS_MAX, OFFSITE_RECORDS_MAX, OFFSITE_VOLUMES_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { amount, count, longText, objectId, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** The id of the only object of the kind `offsite`. */
export const OFFSITE_ID: string = "offsite".padStart(25, "0");

/** A folder in an S3-compatible bucket, with its credentials. */
export interface BucketAccess {
  /** `s3://BUCKET` or `s3://BUCKET/PREFIX`. */
  readonly url: string;
  /** The URL of the storage service. */
  readonly endpoint: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** The certificates of a private authority that the endpoint's chain may end in, as PEM. */
  readonly caCertificate?: string | undefined;
}

/** What is known about a bucket and its credentials. An absent member is unknown. */
export interface BucketTraits {
  /** Whether the credentials may delete objects. */
  readonly canDelete?: boolean | undefined;
  /** Whether a deleted object stays as an old version. */
  readonly keepsVersions?: boolean | undefined;
  /** Whether a lifecycle rule removes the old versions under the prefix. */
  readonly expiresVersions?: boolean | undefined;
  /** For how long Object Lock protects each new object. */
  readonly lockDays?: number | undefined;
}

/** Where and when the leader makes backups. The control API returns no key and no credentials. */
export interface OffsiteSettings {
  readonly bucket: BucketAccess;
  /** Encrypts the backups. It has the form `SWMKEY-1-…`. */
  readonly key: string;
  readonly cron: string;
  readonly timeZone: string;
  /** The number of complete backups to keep. */
  readonly keep: number;
  /** The volumes to leave out. */
  readonly exclude: readonly string[];
  /** The volumes that may be read while containers write to them. */
  readonly asIs: readonly string[];
  readonly maxPauseMs?: number | undefined;
}

/** A volume in a backup. */
export interface SavedVolume {
  readonly name: string;
  /** The size of its archive. */
  readonly bytes: number;
  /** Only if the data came from a standby copy: the instant that this copy captures. */
  readonly copiedAtMs?: number | undefined;
}

/** What a backup has, and which key opens it. */
export interface BackupContents {
  readonly keyFingerprint: string;
  readonly volumes: readonly SavedVolume[];
  /** The number of further volumes, which are no longer listed because newer backups have them. */
  readonly unlisted?: number | undefined;
}

/** Data that has become much smaller since a backup. */
export interface Shrink {
  /** Absent if only the sizes of the whole backups are known. */
  readonly volume?: string | undefined;
  readonly fromBytes: number;
  /** Absent if the volume was removed. */
  readonly toBytes?: number | undefined;
}

/** A backup that the leader has uploaded, read back and checked. */
export interface CheckedBackup {
  /** The name of its object, without the prefix. */
  readonly name: string;
  /** When it began, in Unix milliseconds. */
  readonly atMs: number;
  readonly bytes: number;
  /** Whether it lacks a volume that could not be read. */
  readonly isPartial: boolean;
  /** Absent in data from before 0.26.0. */
  readonly contents?: BackupContents | undefined;
  /** The existing volumes that it has, or may have, and that no newer backup is known to have. */
  readonly lastCopyOf?: readonly string[] | undefined;
  /** What has shrunk since. It is kept until a user confirms that. */
  readonly shrinks?: readonly Shrink[] | undefined;
  /** Whether a user has confirmed that it need not be kept for the volumes that it may have. */
  readonly isDispensable?: boolean | undefined;
}

/** A backup that is whole in the bucket, and still has to be read back. */
export interface UncheckedBackup extends CheckedBackup {
  readonly contents: BackupContents;
  /** The SHA-256 of what was sent. */
  readonly digest: string;
  readonly omissions: readonly string[];
}

/** An object in the bucket, which may still be a multipart upload. */
export interface BackupUpload {
  readonly name: string;
  readonly uploadId?: string | undefined;
}

/** Volumes for whose temporary copy no node has space. The sizes are from when that began. */
export interface SpaceShortage {
  readonly nodeId: string;
  /** The volumes that a backup copies together, sorted by name. */
  readonly volumes: readonly string[];
  readonly bytes: number;
  /** The size of the largest copy that any node could keep. */
  readonly freeBytes: number;
}

/** The settings and records of off-site backups. There is at most one such object. */
export interface Offsite extends ObjectWithoutSpec {
  readonly kind: "offsite";
  readonly settings: OffsiteSettings;
  /** Part of each name. It tells the swarms on one prefix apart, also a swarm and its copy. */
  readonly seriesId: string;
  /** The number of attempts that have begun. It orders the backups without a clock. */
  readonly attempts: number;
  /** Set by a restore. The swarm then changes nothing in the bucket. */
  readonly isPaused: boolean;
  /** Whether a user has asked for a backup that has not begun yet. */
  readonly isRequested: boolean;
  /** When the next backup is due, by the leader's system clock. */
  readonly dueAtMs: number;
  /** When the next backup is late, by the clock of the state. */
  readonly lateAtMs: number;
  readonly running?: (BackupUpload & { readonly progress: string }) | undefined;
  /** The retained backups, oldest first. */
  readonly backups: readonly CheckedBackup[];
  /** The uploaded backups that have passed no check, oldest first. One may be `running`. */
  readonly unchecked?: readonly UncheckedBackup[] | undefined;
  /** What the leader still has to delete from the bucket. It deletes nothing else. */
  readonly discarded: readonly BackupUpload[];
  /** What the last backup lacks, and why. */
  readonly omissions: readonly string[];
  /** The volumes that the next backup could not save. */
  readonly shortages?: readonly SpaceShortage[] | undefined;
  /** Present if the last attempt has failed. `count` is the number of failures in a row. */
  readonly failure?:
    | { readonly atMs: number; readonly message: string; readonly count: number }
    | undefined;
  /** The attempts that a change of the leader has cut off since the last checked backup. */
  readonly lostAttempts?: number | undefined;
  readonly traits?: BucketTraits | undefined;
}

/** Schema of {@link OffsiteSettings}. */
export const offsiteSettingsSchema: Schema<OffsiteSettings> = record<OffsiteSettings>({
  bucket: record<BucketAccess>({
    url: shortText,
    endpoint: shortText,
    region: shortText,
    accessKeyId: shortText,
    secretAccessKey: shortText,
    caCertificate: optional(longText),
  }),
  key: shortText,
  cron: shortText,
  timeZone: shortText,
  keep: count,
  exclude: list(shortText, LIST_ITEMS_MAX),
  asIs: list(shortText, LIST_ITEMS_MAX),
  maxPauseMs: optional(amount),
});

const uploadFields = { name: shortText, uploadId: optional(longText) };

const contentsSchema = record<BackupContents>({
  keyFingerprint: shortText,
  volumes: list(
    record<SavedVolume>({ name: shortText, bytes: amount, copiedAtMs: optional(number()) }),
    OFFSITE_VOLUMES_MAX,
  ),
  unlisted: optional(count),
});

const backupFields = {
  name: shortText,
  atMs: number(),
  bytes: amount,
  isPartial: flag,
  lastCopyOf: optional(list(shortText, OFFSITE_VOLUMES_MAX)),
  shrinks: optional(
    list(
      record<Shrink>({ volume: optional(shortText), fromBytes: amount, toBytes: optional(amount) }),
      OFFSITE_VOLUMES_MAX,
    ),
  ),
  isDispensable: optional(flag),
};

const checkedSchema = record<CheckedBackup>({
  ...backupFields,
  contents: optional(contentsSchema),
});

const uncheckedSchema = record<UncheckedBackup>({
  ...backupFields,
  contents: contentsSchema,
  digest: shortText,
  omissions: list(longText, LIST_ITEMS_MAX),
});

/** Schema of {@link Offsite}. */
export const offsiteSchema: Schema<Offsite> = record<Offsite>({
  ...metaFields,
  kind: oneOf(["offsite"]),
  settings: offsiteSettingsSchema,
  seriesId: shortText,
  attempts: count,
  isPaused: flag,
  isRequested: flag,
  dueAtMs: number(),
  lateAtMs: number(),
  running: optional(record({ ...uploadFields, progress: longText })),
  backups: list(checkedSchema, OFFSITE_RECORDS_MAX),
  unchecked: optional(list(uncheckedSchema, OFFSITE_RECORDS_MAX)),
  discarded: list(record<BackupUpload>(uploadFields), OFFSITE_RECORDS_MAX),
  omissions: list(longText, LIST_ITEMS_MAX),
  // This needs no new state version: a leader that does not know it keeps it unchanged.
  shortages: optional(
    list(
      record<SpaceShortage>({
        nodeId: objectId,
        volumes: list(shortText, LIST_ITEMS_MAX),
        bytes: amount,
        freeBytes: amount,
      }),
      LIST_ITEMS_MAX,
    ),
  ),
  failure: optional(record({ atMs: number(), message: longText, count })),
  lostAttempts: optional(count),
  traits: optional(
    record<BucketTraits>({
      canDelete: optional(flag),
      keepsVersions: optional(flag),
      expiresVersions: optional(flag),
      lockDays: optional(amount),
    }),
  ),
});
