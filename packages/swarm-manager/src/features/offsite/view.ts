import type { CheckedBackup, Offsite } from "@waggle/swarm-state";
import type { ControlContext } from "../../control/method.ts";
import { shortageWarnings } from "../../explain/offsite-space.ts";
import { pluralize } from "../../rules/format.ts";
import { bucketNotes, lastCopyText, shrinkTexts } from "../../rules/offsite-texts.ts";
import { offsiteProblem, uncheckedOf } from "../../rules/offsite.ts";
import type { OffsiteView } from "./api.ts";

/** The status of off-site backups, without the key and the credentials. */
export function viewOffsite(offsite: Offsite, context: ControlContext): OffsiteView {
  const { bucket, key, cron, timeZone, keep, exclude, asIs, maxPauseMs } = offsite.settings;
  const { url, endpoint, region, caCertificate } = bucket;
  const keyFingerprint = context.offsite?.fingerprintOf(key);
  const unchecked = uncheckedOf(offsite).filter(({ name }) => name !== offsite.running?.name);
  const all = [...offsite.backups, ...unchecked];
  return {
    backups: offsite.backups,
    nextAtMs: offsite.isPaused ? undefined : offsite.dueAtMs,
    problem: offsiteProblem(offsite, context.clock?.now() ?? offsite.updatedAtMs),
    details: {
      ...{ url, endpoint, region, caCertificate, keyFingerprint },
      ...{ cron, timeZone, keep, exclude, asIs, maxPauseMs },
      progress: progressOf(offsite),
      failure: offsite.failure?.message,
      lostAttempts: offsite.lostAttempts,
      omissions: offsite.omissions,
      unchecked,
      keptFor: Object.fromEntries(all.map((each) => [each.name, reasonsToKeep(each, offsite)])),
      warnings: [
        ...earlierKeyNotes(all, keyFingerprint),
        ...bucketNotes(offsite),
        ...shortageWarnings(context.store.view()),
      ],
    },
  };
}

function progressOf({ running, isRequested, lostAttempts, failure }: Offsite): string | undefined {
  if (running !== undefined) return running.progress;
  if (lostAttempts !== undefined && failure === undefined) return "waiting to start again";
  return isRequested ? "starting" : undefined;
}

function reasonsToKeep(backup: CheckedBackup, { backups, settings }: Offsite): string[] {
  const reasons = [...shrinkTexts(backup), lastCopyText(backup) ?? []].flat();
  const complete = backups.filter(({ isPartial }) => !isPartial);
  const isSurplus = complete.slice(0, -settings.keep).includes(backup);
  const awaitsComplete = isSurplus && backups.at(-1)?.isPartial === true;
  return awaitsComplete ? [...reasons, "a partial backup displaces no other"] : reasons;
}

function earlierKeyNotes(backups: readonly CheckedBackup[], current: string | undefined): string[] {
  const used = backups.flatMap(({ contents }) => contents?.keyFingerprint ?? []);
  return [...new Set(used)]
    .filter((fingerprint) => fingerprint !== current)
    .map((fingerprint) => {
      const count = used.filter((each) => each === fingerprint).length;
      return `Keep the earlier key ${fingerprint}: it opens ${pluralize(count, "backup")}.`;
    });
}
