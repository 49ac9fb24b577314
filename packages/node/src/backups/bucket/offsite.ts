// The leader's work in the bucket of off-site backups.
import type { Client } from "@waggle/client";
import type { OffsiteAttempt, OffsitePort } from "@waggle/swarm-manager";
import type { BackupUpload } from "@waggle/swarm-state";
import { NodeError } from "../../base/errors.ts";
import { parseUnlockKey } from "../../base/identity/autolock.ts";
import { openBackup } from "../../membership/backup/backup-file.ts";
import { drainParts } from "../parts.ts";
import { Bucket } from "./bucket.ts";
import { MARKERS } from "./catalog.ts";
import { encodeMarker, fingerprintOf } from "./contents.ts";
import { ignoreAbsent, isDenied, returnsOtherData } from "./errors.ts";
import { measureVolumes, PART_LIMITS, type PartLimits } from "./plan.ts";
import { probeBucket, readTraits } from "./probe.ts";
import type { BucketContext } from "./request.ts";
import { megabytesText, StreamDigest } from "./stream-digest.ts";
import { type Upload, uploadBackup } from "./upload.ts";

/** What tests replace. */
interface OffsiteParts {
  readonly openBucket?: (context: BucketContext) => Bucket;
  readonly limits?: PartLimits;
}

/** `connect` returns a new client of this manager's own API. */
export function createOffsitePort(
  clock: BucketContext["clock"],
  connect: () => Client,
  { openBucket = (context) => new Bucket(context), limits = PART_LIMITS }: OffsiteParts = {},
): OffsitePort {
  const bucketOf = ({ settings, signal, onProgress }: OffsiteAttempt): Bucket =>
    openBucket({ access: settings.bucket, clock, signal, onRetry: onProgress });
  const upload = async (attempt: OffsiteAttempt): Promise<Upload> => {
    const client = connect();
    try {
      const sizes = await measureVolumes(client, clock, attempt);
      return await uploadBackup({ bucket: bucketOf(attempt), client, attempt, limits }, sizes);
    } finally {
      client.close();
    }
  };
  return {
    probe: async ({ bucket: access, key }, signal, onTraits) => {
      parseUnlockKey(key);
      const traits = await probeBucket(openBucket({ access, clock, signal }));
      onTraits?.(traits);
    },
    backUp: async (attempt) => {
      const uploaded = await upload(attempt);
      await attempt.onUploaded(uploaded);
      if (!(await checkBackup(bucketOf(attempt), attempt, uploaded))) throw returnsOtherData();
      return uploaded;
    },
    check: (attempt, uploaded) => checkBackup(bucketOf(attempt), attempt, uploaded),
    remove: async (access, upload, signal) =>
      removeBackup(openBucket({ access, clock, signal }), upload),
    readTraits: (access, signal) => readTraits(openBucket({ access, clock, signal })),
    fingerprintOf,
    isDenied,
  };
}

/** Marks the backup if it reads back as it was sent. One read may be faulty, so it tries two. */
async function checkBackup(
  bucket: Bucket,
  attempt: OffsiteAttempt,
  upload: Upload,
): Promise<boolean> {
  const isIntact = () => readsBack(bucket, attempt, upload);
  if (!(await isIntact()) && !(await isIntact())) return false;
  const marker = `${attempt.name}.${upload.isPartial ? "partial" : "complete"}`;
  await bucket.put(marker, encodeMarker(upload.contents));
  return true;
}

/** Reads the whole object, decrypts it, and compares it with what was sent. */
async function readsBack(
  bucket: Bucket,
  { name, settings, onProgress }: OffsiteAttempt,
  sent: Upload,
): Promise<boolean> {
  const received = new StreamDigest((bytes) =>
    onProgress(`checking: ${megabytesText(bytes)} of ${megabytesText(sent.bytes)}`),
  );
  try {
    const key = parseUnlockKey(settings.key);
    const { parts } = await openBackup(
      received.pass(bucket.read(name, { bytes: sent.bytes })),
      key,
    );
    await drainParts(parts);
  } catch (error) {
    if (!(error instanceof NodeError)) ignoreAbsent(error);
    return false;
  }
  return received.digest() === sent.digest;
}

/** Aborts first, so that a deposed leader cannot complete the upload after the deletion. */
async function removeBackup(bucket: Bucket, { name, uploadId }: BackupUpload): Promise<void> {
  if (uploadId !== undefined) await bucket.abortUpload(name, uploadId);
  for (const marker of MARKERS) await bucket.delete(`${name}.${marker}`);
  await bucket.delete(name);
}
