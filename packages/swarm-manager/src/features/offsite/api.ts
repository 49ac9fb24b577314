import type { BucketAccess, CheckedBackup, OffsiteSettings } from "@waggle/swarm-state";

/** The status of off-site backups, without the key and the credentials. */
export interface OffsiteView {
  /** The retained backups, oldest first. */
  readonly backups: readonly CheckedBackup[];
  /** When the next attempt begins, in Unix milliseconds. Absent while backups are paused. */
  readonly nextAtMs?: number | undefined;
  readonly problem?: "paused" | "failed" | "late" | "partial" | undefined;
  /** Only for administrators. */
  readonly details?: OffsiteDetails | undefined;
}

/** The part of {@link OffsiteView} that names the bucket and volumes. */
export interface OffsiteDetails
  extends
    Omit<OffsiteSettings, "bucket" | "key">,
    Pick<BucketAccess, "url" | "endpoint" | "region" | "caCertificate"> {
  /** Names the key of new backups. */
  readonly keyFingerprint?: string | undefined;
  /** Present from the request for a backup until its end. */
  readonly progress?: string | undefined;
  /** Why the last attempt has failed. */
  readonly failure?: string | undefined;
  /** What the last backup lacks. */
  readonly omissions: readonly string[];
  /** The attempts that a change of the leader has cut off since the last checked backup. */
  readonly lostAttempts?: number | undefined;
  /** The backups that could not be read back, oldest first. */
  readonly unchecked?: readonly CheckedBackup[] | undefined;
  /** By the name of each backup: why it is kept whatever `keep` says. */
  readonly keptFor?: Readonly<Record<string, readonly string[]>> | undefined;
  /** What the user should know about the bucket, the keys and the next backup. */
  readonly warnings?: readonly string[] | undefined;
}

/** Reads of off-site backups. */
export interface OffsiteReads {
  /** Returns `undefined` if no bucket is set. */
  getOffsite(): Promise<OffsiteView | undefined>;
}

/** Writes of off-site backups, for administrators. */
export interface OffsiteWrites {
  /**
   * Tries the bucket, replaces all settings, and requests a backup.
   * @throws ControlError `failed-precondition` if the bucket cannot be used. Nothing changed then.
   */
  setOffsite(request: {
    readonly settings: OffsiteSettings;
  }): Promise<{ readonly isKeyChanged: boolean }>;
  /** Requests a backup. In a restored swarm, it needs `resume`, which also resumes the schedule. */
  runOffsite(request: { readonly resume: boolean }): Promise<void>;
  /** Removes the settings. The backups stay in the bucket. */
  removeOffsite(request: { readonly clusterId: string }): Promise<void>;
}

/** Single changes of off-site backups, for administrators. */
export interface OffsiteUpdates {
  /**
   * Like `setOffsite`, but keeps the current key or credentials if those of `settings` are empty.
   * It requests a backup only for a new folder or key, or if the change may end a problem, and it
   * does not resume a restored swarm.
   */
  updateOffsite(request: {
    readonly settings: OffsiteSettings;
  }): Promise<{ readonly isKeyChanged: boolean }>;
  /**
   * Confirms the shrinks since a backup, or else that a backup of unknown content may go. The
   * retention of the next backup may then delete it.
   * @throws ControlError `failed-precondition` if it is known to be the last backup of a volume.
   */
  confirmOffsite(request: { readonly name: string }): Promise<void>;
}
