// Streams one backup into a multipart upload.
import type { Client } from "@waggle/client";
import type { OffsiteAttempt } from "@waggle/swarm-manager";
import type { SavedVolume } from "@waggle/swarm-state";
import { NodeError } from "../../base/errors.ts";
import { VolumeBackupError } from "../archives.ts";
import { backUpAll } from "../save.ts";
import type { Bucket } from "./bucket.ts";
import { fingerprintOf } from "./contents.ts";
import { isDenied } from "./errors.ts";
import { type PartLimits, planUpload, tooLarge } from "./plan.ts";
import { megabytesText, StreamDigest } from "./stream-digest.ts";

export type Upload = Parameters<OffsiteAttempt["onUploaded"]>[0];

interface UploadContext {
  readonly bucket: Pick<Bucket, "createUpload" | "upload" | "abortUpload">;
  readonly client: Client;
  readonly attempt: OffsiteAttempt;
  readonly limits: PartLimits;
}

/** The backup has outgrown its parts, because a volume was larger than measured. */
class OverflowError extends NodeError {
  /** The largest volume so far. */
  readonly volume: string | undefined;

  constructor(volume: string | undefined) {
    super("invalid-argument", "the images are too large for one backup.");
    this.volume = volume;
  }
}

/**
 * The format cannot withdraw half an archive. So if a volume fails in the middle, the upload starts
 * again: once with that volume, and then without it.
 * @param sizes - The expected sizes of the volumes.
 */
export async function uploadBackup(
  context: UploadContext,
  sizes: ReadonlyMap<string, number | undefined>,
): Promise<Upload> {
  const { bucket, attempt, limits } = context;
  const { name, signal, onUpload } = attempt;
  const plan = planUpload(sizes, limits);
  const unreadable = plan.leftOut;
  const failedOnce = new Set<string>();
  for (let { partBytes } = plan; ;) {
    const uploadId = await bucket.createUpload(name);
    try {
      await onUpload(uploadId);
      return await sendParts(context, { uploadId, partBytes, unreadable });
    } catch (error) {
      // If the abort fails too, the leader repeats it from its records.
      const [abort] = await Promise.allSettled([bucket.abortUpload(name, uploadId)]);
      if (abort.status === "rejected" && !isDenied(abort.reason)) throw error;
      if (error instanceof VolumeBackupError) {
        for (const volume of error.volumes) {
          if (failedOnce.has(volume)) unreadable.set(volume, error.problem);
          failedOnce.add(volume);
        }
      } else if (!(error instanceof OverflowError)) throw error;
      else if (partBytes < limits.bytesMax) partBytes = limits.bytesMax;
      else if (error.volume !== undefined) unreadable.set(error.volume, tooLarge(limits));
      else throw error;
      signal.throwIfAborted();
    }
  }
}

async function sendParts(
  { bucket, client, attempt, limits }: UploadContext,
  parts: { uploadId: string; partBytes: number; unreadable: Map<string, string> },
): Promise<Upload> {
  const { settings, name, signal, onProgress } = attempt;
  const { uploadId, partBytes, unreadable } = parts;
  const volumes: SavedVolume[] = [];
  const unsaved: string[] = [];
  const split: string[] = [];
  /** Where each volume begins in the stream. */
  const offsets = new Map<string, number>();
  const sent = new StreamDigest((bytes) => {
    if (bytes > partBytes * limits.countMax) throw new OverflowError(largestOf(offsets, bytes));
    onProgress(`uploading: ${megabytesText(bytes)}`);
  });
  const content = backUpAll(client, {
    ...settings,
    signal,
    say: onProgress,
    unreadable,
    onOmission: (line) => void unsaved.push(line),
    onSplit: (line) => void split.push(line),
    onVolumeStart: (volume) => void offsets.set(volume, sent.bytes),
    onVolume: (volume) => void volumes.push(volume),
  });
  await bucket.upload(name, uploadId, sent.pass(content), partBytes);
  const failed = Array.from(unreadable, ([volume, reason]) => `volume ${volume}: ${reason}`);
  return {
    bytes: sent.bytes,
    digest: sent.digest(),
    isPartial: failed.length + split.length > 0,
    omissions: [...failed, ...split, ...unsaved],
    contents: { keyFingerprint: fingerprintOf(settings.key), volumes },
  };
}

function largestOf(offsets: ReadonlyMap<string, number>, end: number): string | undefined {
  const starts = [...offsets.values()];
  const sizes = starts.map((start, index) => (starts[index + 1] ?? end) - start);
  return [...offsets.keys()][sizes.indexOf(Math.max(...sizes))];
}
