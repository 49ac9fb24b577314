import type { BackupUpload, CheckedBackup, Offsite } from "@waggle/swarm-state";
import { OFFSITE_RECORDS_MAX } from "@waggle/swarm-state/internal";

/**
 * Adds a checked backup, and discards those beyond the retention. It counts backups, so a wrong
 * clock deletes none. A partial backup never displaces a complete one.
 */
export function withCheckedBackup(offsite: Offsite, backup: CheckedBackup): Offsite {
  const { keep } = offsite.settings;
  const all = [...offsite.backups, backup];
  const complete = all.filter(({ isPartial }) => !isPartial);
  const kept = new Set([
    ...all.slice(-keep),
    ...(backup.isPartial ? complete : complete.slice(-keep)),
  ]);
  return withDiscarded(
    { ...offsite, running: undefined, backups: all.filter((each) => kept.has(each)) },
    all.filter((each) => !kept.has(each)),
  );
}

/** Ends the running attempt, if there is one, and discards what it has uploaded. */
export function withoutAttempt(offsite: Offsite): Offsite {
  const { running } = offsite;
  return running ? withDiscarded({ ...offsite, running: undefined }, [running]) : offsite;
}

function withDiscarded(offsite: Offsite, uploads: readonly BackupUpload[]): Offsite {
  const added = uploads.map(({ name, uploadId }) => ({ name, uploadId }));
  return { ...offsite, discarded: [...offsite.discarded, ...added].slice(-OFFSITE_RECORDS_MAX) };
}
