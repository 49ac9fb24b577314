import type { CheckedBackup, Offsite, UncheckedBackup, View } from "@waggle/swarm-state";
import { OFFSITE_ID } from "@waggle/swarm-state/internal";

/** The settings and records of off-site backups, if a bucket is set. */
export function offsiteOf(view: Pick<View, "get">): Offsite | undefined {
  return view.get("offsite", OFFSITE_ID);
}

/** The most serious problem of off-site backups. `nowMs` is by the clock of the state. */
export function offsiteProblem(
  { isPaused, failure, lateAtMs, backups }: Offsite,
  nowMs: number,
): "paused" | "failed" | "late" | "partial" | undefined {
  if (isPaused) return "paused";
  if (failure !== undefined) return "failed";
  if (nowMs > lateAtMs) return "late";
  return backups.at(-1)?.isPartial === true ? "partial" : undefined;
}

/** The unchecked backups of this series. Releases before 0.26.0 left those of a former one. */
export function uncheckedOf({ unchecked = [], seriesId }: Offsite): UncheckedBackup[] {
  return unchecked.filter(({ name }) => name.includes(`-${seriesId}-`));
}

/** The backups that are kept until a user confirms that data has shrunk since. */
export function awaitingConfirmation(offsite: Offsite): CheckedBackup[] {
  return [...offsite.backups, ...uncheckedOf(offsite)].filter(({ shrinks }) => shrinks);
}

/** The number of the attempt that made a backup. */
export function numberOf({ name }: Pick<CheckedBackup, "name">): number {
  return Number(/(\d+)\.backup$/.exec(name)?.[1]);
}

/** The records of a swarm that owns nothing in its bucket. */
export const NO_OFFSITE_RECORDS: Pick<
  Offsite,
  | "attempts"
  | "running"
  | "backups"
  | "discarded"
  | "omissions"
  | "failure"
  | "unchecked"
  | "lostAttempts"
> = {
  attempts: 0,
  running: undefined,
  backups: [],
  discarded: [],
  omissions: [],
  failure: undefined,
  unchecked: undefined,
  lostAttempts: undefined,
};
