// The records of attempts and backups, and their bounds.
import type { BackupUpload, CheckedBackup, Offsite, UncheckedBackup } from "@waggle/swarm-state";
import { backoffMs, OFFSITE_RECORDS_MAX } from "@waggle/swarm-state/internal";
import { SHOWN_ERROR_CHARS_MAX } from "../../rules/limits.ts";
import { uncheckedOf } from "../../rules/offsite.ts";
import { OFFSITE_BACKOFF, OFFSITE_LISTED_VOLUMES_MAX, OFFSITE_UNCHECKED_MAX } from "./limits.ts";

/** Ends the running attempt, if there is one. It discards the upload, unless that is whole. */
export function withoutAttempt(offsite: Offsite): Offsite {
  const { running } = offsite;
  if (running === undefined) return offsite;
  const isWhole = uncheckedOf(offsite).some(({ name }) => name === running.name);
  const hasParts = running.uploadId !== undefined && !isWhole;
  return withDiscarded({ ...offsite, running: undefined }, hasParts ? [running] : []);
}

/** Ends the running attempt, and delays the next one. `atMs` is by the system clock. */
export function withFailure(offsite: Offsite, message: string, atMs: number): Offsite {
  const earlier = offsite.failure?.count ?? 0;
  return {
    ...withoutAttempt(offsite),
    failure: { atMs, message: truncate(message), count: earlier + 1 },
    dueAtMs: atMs + backoffMs(earlier, OFFSITE_BACKOFF),
  };
}

/** Ends the attempt of an earlier leader. The first loss is only repeated; others are failures. */
export function withLostAttempt(offsite: Offsite, atMs: number): Offsite {
  const lostAttempts = (offsite.lostAttempts ?? 0) + 1;
  const counted = { ...offsite, lostAttempts };
  if (lostAttempts === 1 && offsite.failure === undefined) {
    return { ...withoutAttempt(counted), dueAtMs: atMs };
  }
  const message = `the leader changed during the backup (attempts lost that way: ${lostAttempts}). Check whether the managers are short of CPU or memory, or their disks or links are slow.`;
  return withFailure(counted, message, atMs);
}

/** Adds a whole upload. The oldest ones may lose their records, and then stay in the bucket. */
export function withUnchecked(offsite: Offsite, backup: UncheckedBackup): Offsite {
  const earlier = uncheckedOf(offsite).slice(1 - OFFSITE_UNCHECKED_MAX);
  while (countListed(earlier) > OFFSITE_LISTED_VOLUMES_MAX) earlier.shift();
  return { ...offsite, unchecked: [...earlier, backup] };
}

export function withDiscarded(offsite: Offsite, uploads: readonly BackupUpload[]): Offsite {
  const added = uploads.map(({ name, uploadId }) => ({ name, uploadId }));
  return { ...offsite, discarded: [...offsite.discarded, ...added].slice(-OFFSITE_RECORDS_MAX) };
}

/** Once the lists of volumes are too long, older backups list only what no newer one has. */
export function abridge(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const newer = new Set<string>();
  let listed = 0;
  const abridged = backups.toReversed().map((backup) => {
    const { contents } = backup;
    if (contents === undefined) return backup;
    const volumes = contents.volumes.filter(({ name }) => !newer.has(name));
    for (const { name } of volumes) newer.add(name);
    listed += contents.volumes.length;
    if (listed <= OFFSITE_LISTED_VOLUMES_MAX) return backup;
    const unlisted = (contents.unlisted ?? 0) + contents.volumes.length - volumes.length;
    return { ...backup, contents: { ...contents, volumes, unlisted } };
  });
  return abridged.reverse();
}

export function truncate(text: string): string {
  return text.slice(0, SHOWN_ERROR_CHARS_MAX);
}

function countListed(backups: readonly UncheckedBackup[]): number {
  return backups.reduce((sum, { contents }) => sum + contents.volumes.length, 0);
}
