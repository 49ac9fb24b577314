// What `offsite status` and `explain` say about retained backups and their bucket.
import type { CheckedBackup, Offsite } from "@waggle/swarm-state";
import { abbreviateList, pluralize, sizeText } from "./format.ts";

const NAMED_VOLUMES_MAX = 5;
/** How long the advised lifecycle rule keeps old versions: the time to notice an attack. */
const OLD_VERSION_DAYS = 30;
const UNFINISHED_UPLOAD_DAYS = 7;

export function shrinkTexts({ shrinks = [] }: CheckedBackup): string[] {
  const texts = shrinks.slice(0, NAMED_VOLUMES_MAX).map(({ volume, fromBytes, toBytes }) => {
    const subject = volume ?? "the next backup";
    return toBytes === undefined
      ? `${subject} (${sizeText(fromBytes)}) was removed`
      : `${subject} shrank from ${sizeText(fromBytes)} to ${sizeText(toBytes)}`;
  });
  const others = shrinks.length - texts.length;
  return others === 0 ? texts : [...texts, `${pluralize(others, "other volume")} shrank`];
}

export function lastCopyText({ lastCopyOf, contents }: CheckedBackup): string | undefined {
  if (lastCopyOf === undefined) return undefined;
  const names = abbreviateList(lastCopyOf, NAMED_VOLUMES_MAX, String);
  return `${contents === undefined ? "may have the " : ""}last copy of ${names}`;
}

/** Says where `--keep` does not decide what the bucket stores. */
export function bucketNotes({ traits = {}, settings }: Offsite): string[] {
  const { canDelete, keepsVersions, expiresVersions, lockDays } = traits;
  const notes: string[] = [];
  if (lockDays !== undefined) {
    notes.push(
      `Object Lock protects each backup for ${pluralize(lockDays, "day")}. Retention is the bucket's job: --keep only hides older backups.`,
    );
  }
  if (canDelete === false) {
    notes.push(
      "The credentials may not delete. Retention is the bucket's job: old backups stay until its lifecycle rule expires them.",
    );
    if (keepsVersions === false) {
      notes.push("The bucket keeps no versions, so the credentials can still overwrite backups.");
    }
  } else if (keepsVersions === true && expiresVersions !== true) {
    const rule = JSON.stringify({ Rules: [lifecycleRule(settings.bucket.url)] });
    const advice = expiresVersions === false ? "Add" : "Unless it has one, add";
    notes.push(
      `The bucket keeps old versions, so deleting a backup frees no space. ${advice} a lifecycle rule such as ${rule}`,
    );
  }
  return notes;
}

function lifecycleRule(url: string): object {
  return {
    ID: "old-backups",
    Status: "Enabled",
    Filter: { Prefix: `${url}/`.replace(/^s3:\/\/[^/]+\//, "") },
    NoncurrentVersionExpiration: { NoncurrentDays: OLD_VERSION_DAYS },
    Expiration: { ExpiredObjectDeleteMarker: true },
    AbortIncompleteMultipartUpload: { DaysAfterInitiation: UNFINISHED_UPLOAD_DAYS },
  };
}
