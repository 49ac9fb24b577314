// The leader's work in the bucket of off-site backups.
import { createHash } from "node:crypto";
import type { Client } from "@waggle/client";
import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import type { OffsiteAttempt, OffsitePort } from "@waggle/swarm-manager";
import type { BackupUpload } from "@waggle/swarm-state";
import { NodeError } from "../../base/errors.ts";
import { parseUnlockKey } from "../../base/identity/autolock.ts";
import { openBackup } from "../../membership/backup/backup-file.ts";
import { drainParts } from "../parts.ts";
import { backUpAll, VolumeBackupError } from "../save.ts";
import { Bucket } from "./bucket.ts";
import { MARKERS } from "./catalog.ts";
import { returnsOtherData } from "./errors.ts";
import { probeBucket } from "./probe.ts";
import type { BucketContext } from "./request.ts";

/** `connect` returns a new client of this manager's own API. */
export function createOffsitePort(
  clock: BucketContext["clock"],
  connect: () => Client,
): OffsitePort {
  return {
    probe: async ({ bucket: access, key }, signal) => {
      parseUnlockKey(key);
      await probeBucket(new Bucket({ access, clock, signal }));
    },
    backUp: async (attempt) => {
      const { settings, name, signal } = attempt;
      const bucket = new Bucket({ access: settings.bucket, clock, signal });
      const client = connect();
      const { sent, isPartial, omissions } = await uploadBackup(bucket, client, attempt).finally(
        () => client.close(),
      );
      await checkBackup(bucket, sent, attempt);
      await bucket.put(`${name}.${isPartial ? "partial" : "complete"}`, Buffer.from("checked\n"));
      return { bytes: sent.bytes, isPartial, omissions };
    },
    remove: async (access, upload, signal) =>
      removeBackup(new Bucket({ access, clock, signal }), upload),
  };
}

/**
 * The format cannot withdraw half an archive. So if a volume fails in the middle, the upload starts
 * again: once with that volume, and then without it.
 */
async function uploadBackup(bucket: Bucket, client: Client, attempt: OffsiteAttempt) {
  const { settings, name, signal, onUpload, onProgress } = attempt;
  const failedOnce = new Set<string>();
  const unreadable = new Map<string, string>();
  for (;;) {
    const uploadId = await bucket.createUpload(name);
    const sent = new StreamDigest((size) => onProgress(`uploading: ${size}`));
    const unsaved: string[] = [];
    const onOmission = (line: string): void => void unsaved.push(line);
    const content = backUpAll(client, {
      ...settings,
      signal,
      say: onProgress,
      unreadable,
      onOmission,
    });
    try {
      await onUpload(uploadId);
      await bucket.upload(name, uploadId, sent.pass(content));
      const failed = Array.from(unreadable, ([volume, reason]) => `volume ${volume}: ${reason}`);
      return { sent, isPartial: failed.length > 0, omissions: [...failed, ...unsaved] };
    } catch (error) {
      // If the abort fails too, the leader repeats it from its records.
      const [abort] = await Promise.allSettled([bucket.abortUpload(name, uploadId)]);
      if (abort.status === "rejected" || !(error instanceof VolumeBackupError)) throw error;
      signal.throwIfAborted();
      for (const volume of error.volumes) {
        if (failedOnce.has(volume)) unreadable.set(volume, error.problem);
        failedOnce.add(volume);
      }
    }
  }
}

/** Reads the whole object, decrypts it, and compares it with what was sent. */
async function checkBackup(
  bucket: Bucket,
  sent: StreamDigest,
  { name, settings, onProgress }: OffsiteAttempt,
): Promise<void> {
  const received = new StreamDigest((size) => onProgress(`checking: ${size} of ${sent.size}`));
  try {
    const { parts } = await openBackup(
      received.pass(bucket.read(name)),
      parseUnlockKey(settings.key),
    );
    await drainParts(parts);
  } catch (cause) {
    throw cause instanceof NodeError ? returnsOtherData(cause) : cause;
  }
  if (received.digest() !== sent.digest()) throw returnsOtherData();
}

/** Aborts first, so that a deposed leader cannot complete the upload after the deletion. */
async function removeBackup(bucket: Bucket, { name, uploadId }: BackupUpload): Promise<void> {
  if (uploadId !== undefined) await bucket.abortUpload(name, uploadId);
  for (const marker of MARKERS) await bucket.delete(`${name}.${marker}`);
  await bucket.delete(name);
}

/** Counts and hashes the bytes of one stream. */
class StreamDigest {
  bytes = 0;
  readonly #hash = createHash("sha256");
  readonly #onProgress: (size: string) => void;

  constructor(onProgress: (size: string) => void) {
    this.#onProgress = onProgress;
  }

  get size(): string {
    return `${Math.ceil(this.bytes / 1e6)} MB`;
  }

  async *pass(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of withPeriodicGc(chunks)) {
      this.#hash.update(chunk);
      this.bytes += chunk.length;
      this.#onProgress(this.size);
      yield chunk;
    }
  }

  digest(): string {
    return this.#hash.digest("hex");
  }
}
