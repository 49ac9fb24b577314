import type {
  BackupUpload,
  BucketAccess,
  BucketTraits,
  CheckedBackup,
  OffsiteSettings,
  SavedVolume,
  UncheckedBackup,
} from "@waggle/swarm-state";

/** One attempt to make an off-site backup. */
export interface OffsiteAttempt {
  readonly settings: OffsiteSettings;
  /** The name of the object, without the prefix. */
  readonly name: string;
  readonly signal: AbortSignal;
  /** Records an upload, so that any leader can abort it. Await it before the first part. */
  readonly onUpload: (uploadId: string) => Promise<void>;
  /** Records that the object is whole, so that it outlasts a failed check. Await it before that. */
  readonly onUploaded: (upload: Omit<UncheckedBackup, "name" | "atMs">) => Promise<void>;
  /** The volumes of the retained backups, oldest first, for those that cannot be measured. */
  readonly earlierVolumes: readonly SavedVolume[];
  readonly onProgress: (text: string) => void;
}

/** Makes backups in a bucket. Users see the messages of its errors, so these hold no secrets. */
export interface OffsitePort {
  /** Checks the key, and tries each kind of request that backups need. */
  probe(
    settings: OffsiteSettings,
    signal: AbortSignal,
    onTraits?: (traits: BucketTraits) => void,
  ): Promise<void>;
  /** Uploads a backup, reads it back and checks it. `omissions` says what it lacks. */
  backUp(attempt: OffsiteAttempt): Promise<
    Pick<CheckedBackup, "bytes" | "isPartial" | "contents"> & {
      readonly omissions: readonly string[];
    }
  >;
  /**
   * Reads an earlier upload back. Resolves to false if it is missing or damaged, and rejects if it
   * cannot be read.
   */
  check(attempt: OffsiteAttempt, upload: UncheckedBackup): Promise<boolean>;
  /** Asks the bucket for its configuration, which may change at any time. Never rejects. */
  readTraits(bucket: BucketAccess, signal: AbortSignal): Promise<BucketTraits>;
  /** Names a key without revealing it. */
  fingerprintOf(key: string): string;
  /** Whether an error of `remove` means that deleting is not allowed. */
  isDenied(error: unknown): boolean;
  /** Deletes a backup and its uploaded parts. Succeeds if they do not exist. */
  remove(bucket: BucketAccess, upload: BackupUpload, signal: AbortSignal): Promise<void>;
}
