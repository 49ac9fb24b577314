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
    Pick<BucketAccess, "url" | "endpoint" | "region"> {
  /** Present from the request for a backup until its end. */
  readonly progress?: string | undefined;
  /** Why the last attempt has failed. */
  readonly failure?: string | undefined;
  /** What the last backup lacks. */
  readonly omissions: readonly string[];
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
