/** The settings of off-site backups that are not secret. */
export interface OffsiteSettingsJson {
  /** `s3://BUCKET` or `s3://BUCKET/PREFIX`. */
  readonly URL: string;
  /** The URL of the S3-compatible service. */
  readonly Endpoint: string;
  /** Default: `us-east-1`. */
  readonly Region?: string | undefined;
  /** The certificates of a private authority that signed the endpoint's, as PEM. */
  readonly CACertificate?: string | undefined;
  /** A cron expression. */
  readonly Schedule: string;
  /** Default: `UTC`. */
  readonly TimeZone?: string | undefined;
  /** The number of complete backups to keep. */
  readonly Keep: number;
  /** The volumes to leave out. */
  readonly Exclude?: readonly string[] | undefined;
  /** The volumes that may be read while containers write to them. */
  readonly AsIs?: readonly string[] | undefined;
  /** How long containers may be paused. Default: as for an export. */
  readonly MaxPauseMs?: number | undefined;
}

/** The request of `POST /swarm/offsite`. No response contains its secrets. */
export interface OffsiteRequestJson extends OffsiteSettingsJson {
  readonly AccessKeyID: string;
  readonly SecretAccessKey: string;
  /** Encrypts the backups: `SWMKEY-1-` and 32 bytes in base64. A restore needs it. */
  readonly Key: string;
}

/** The request of `POST /swarm/offsite/update`. A secret that it leaves out stays as it is. */
export interface OffsiteUpdateJson extends OffsiteSettingsJson {
  readonly AccessKeyID?: string | undefined;
  readonly SecretAccessKey?: string | undefined;
  readonly Key?: string | undefined;
}

/** A volume in a backup. */
export interface SavedVolumeJson {
  readonly Name: string;
  /** The size of its archive. */
  readonly Bytes: number;
  /** Only if the data came from a standby copy: the instant that this copy captures. */
  readonly CopyTime?: string | undefined;
}

/** A backup that the leader has uploaded, read back and checked. */
export interface CheckedBackupJson {
  readonly Name: string;
  /** When it began. */
  readonly Time: string;
  readonly Bytes: number;
  /** Whether it lacks a volume that could not be read. */
  readonly Partial: boolean;
  /**
   * Names the key that opens it. This member and the following ones are only for administrators.
   * It and `Volumes` are absent for a backup from before 0.26.0.
   */
  readonly KeyFingerprint?: string | undefined;
  readonly Volumes?: readonly SavedVolumeJson[] | undefined;
  /** The number of further volumes, which are no longer listed because newer backups have them. */
  readonly UnlistedVolumes?: number | undefined;
  /** Why it is kept whatever `Keep` says. */
  readonly KeptFor?: readonly string[] | undefined;
  /** Whether data has shrunk sharply since, which a user has to confirm. */
  readonly Shrunk?: boolean | undefined;
}

/** The response of `GET /swarm/offsite`. */
export interface OffsiteJson {
  /** Whether a bucket is set. */
  readonly Configured: boolean;
  /** The retained backups, newest first. */
  readonly Backups: readonly CheckedBackupJson[];
  readonly NextTime?: string | undefined;
  /** `paused`: the swarm was restored. `failed` and `partial` are about the last attempt. */
  readonly Problem?: "paused" | "failed" | "late" | "partial" | undefined;
  /** This member and the following ones are only for administrators. */
  readonly Settings?: OffsiteSettingsJson | undefined;
  /** Present from the request for a backup until its end. */
  readonly Progress?: string | undefined;
  /** Why the last attempt has failed. */
  readonly Failure?: string | undefined;
  /** What the last backup lacks. */
  readonly Omissions?: readonly string[] | undefined;
  /** Names the key of new backups. */
  readonly KeyFingerprint?: string | undefined;
  /** The uploads that could not be read back, newest first. They may be good. */
  readonly Unchecked?: readonly CheckedBackupJson[] | undefined;
  /** The attempts that a change of the leader has cut off since the last checked backup. */
  readonly LostAttempts?: number | undefined;
  /** What the user should know about the bucket, the keys and the next backup. */
  readonly Warnings?: readonly string[] | undefined;
}
