import type {
  BackupUpload,
  BucketAccess,
  CheckedBackup,
  OffsiteSettings,
} from "@waggle/swarm-state";

/** One attempt to make an off-site backup. @sealed */
export interface OffsiteAttempt {
  readonly settings: OffsiteSettings;
  /** The name of the object, without the prefix. */
  readonly name: string;
  readonly signal: AbortSignal;
  /** Records an upload, so that any leader can abort it. Await it before the first part. */
  readonly onUpload: (uploadId: string) => Promise<void>;
  readonly onProgress: (text: string) => void;
}

/** Makes backups in a bucket. Users see the messages of its errors, so these hold no secrets. */
export interface OffsitePort {
  /** Checks the key, and tries each kind of request that backups need. */
  probe(settings: OffsiteSettings, signal: AbortSignal): Promise<void>;
  /** Uploads a backup, reads it back and checks it. `omissions` says what it lacks. */
  backUp(
    attempt: OffsiteAttempt,
  ): Promise<
    Pick<CheckedBackup, "bytes" | "isPartial"> & { readonly omissions: readonly string[] }
  >;
  /** Deletes a backup and its uploaded parts. Succeeds if they do not exist. */
  remove(bucket: BucketAccess, upload: BackupUpload, signal: AbortSignal): Promise<void>;
}
