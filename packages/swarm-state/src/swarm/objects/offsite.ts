import { LIST_ITEMS_MAX, OFFSITE_RECORDS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { amount, count, longText, shortText } from "./fields.ts";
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

/** A backup that the leader has uploaded, read back and checked. */
export interface CheckedBackup {
  /** The name of its object, without the prefix. */
  readonly name: string;
  /** When it began, in Unix milliseconds. */
  readonly atMs: number;
  readonly bytes: number;
  /** Whether it lacks a volume that could not be read. */
  readonly isPartial: boolean;
}

/** An object in the bucket, which may still be a multipart upload. */
export interface BackupUpload {
  readonly name: string;
  readonly uploadId?: string | undefined;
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
  /** What the leader still has to delete from the bucket. It deletes nothing else. */
  readonly discarded: readonly BackupUpload[];
  /** What the last backup lacks, and why. */
  readonly omissions: readonly string[];
  /** Present if the last attempt has failed. `count` is the number of failures in a row. */
  readonly failure?:
    | { readonly atMs: number; readonly message: string; readonly count: number }
    | undefined;
}

/** Schema of {@link OffsiteSettings}. */
export const offsiteSettingsSchema: Schema<OffsiteSettings> = record<OffsiteSettings>({
  bucket: record<BucketAccess>({
    url: shortText,
    endpoint: shortText,
    region: shortText,
    accessKeyId: shortText,
    secretAccessKey: shortText,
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
  backups: list(
    record<CheckedBackup>({ name: shortText, atMs: number(), bytes: amount, isPartial: flag }),
    OFFSITE_RECORDS_MAX,
  ),
  discarded: list(record<BackupUpload>(uploadFields), OFFSITE_RECORDS_MAX),
  omissions: list(longText, LIST_ITEMS_MAX),
  failure: optional(record({ atMs: number(), message: longText, count })),
});
