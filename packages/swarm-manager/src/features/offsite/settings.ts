// Checks and stores the settings of off-site backups.
import type { BucketTraits, Offsite, OffsiteSettings, Transaction } from "@waggle/swarm-state";
import { OFFSITE_ID, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import type { ControlContext } from "../../control/method.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import type { OffsitePort } from "../../ports/offsite.ts";
import { durationText } from "../../rules/format.ts";
import { NO_OFFSITE_RECORDS, offsiteOf } from "../../rules/offsite.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import type { NextTime } from "../../rules/schedules/occurrences.ts";
import { OFFSITE_GRACE_MS, OFFSITE_KEEP_MAX } from "./limits.ts";
import { withoutAttempt } from "./records.ts";

/** Time for the test of a bucket. */
export const OFFSITE_PROBE_MS = 20_000;

const SERIES_ID_LENGTH = 8;

interface SettingsRequest {
  readonly settings: OffsiteSettings;
  /** Whether empty secrets stay as they are, and a backup follows only if there is a need. */
  readonly isUpdate: boolean;
}

export async function storeSettings(
  context: ControlContext,
  request: SettingsRequest,
): Promise<{ isKeyChanged: boolean }> {
  const { store, caller, clock, systemClock = clock, offsite: port, nextTime } = context;
  if (isRestricted(caller)) throw permissionDenied(caller, "set up off-site backups");
  if (!clock || !systemClock || !port || !nextTime) {
    throw new ControlError("unimplemented", "this manager cannot make off-site backups");
  }
  const { keep } = request.settings;
  if (keep < 1 || keep > OFFSITE_KEEP_MAX) {
    throw invalid(`keep from 1 to ${OFFSITE_KEEP_MAX} backups. Nothing changed.`);
  }
  const dueAtMs = firstTime(request.settings, nextTime, systemClock.now());

  // A follower fails in this transaction, before any request is sent.
  const base = await store.update((tx) => (request.isUpdate ? requireOffsite(tx) : undefined));
  const settings = base ? withSecretsOf(base.settings, request.settings) : request.settings;
  const isKnownToWork = base !== undefined && haveSameAccess(base.settings, settings);
  const traits = isKnownToWork ? base.traits : await probe(port, clock, settings);

  return store.update((tx) => {
    const before = offsiteOf(tx);
    if (base !== undefined && !deepEqual(before?.settings, base.settings)) {
      throw precondition("somebody has just changed the settings. Nothing changed. Try again.");
    }
    if (before === undefined) {
      const series = newSeries(tx, context);
      tx.create<Offsite>({ kind: "offsite", id: OFFSITE_ID, settings, ...series, traits });
      return { isKeyChanged: false };
    }
    const { isUpdate } = request;
    const isNewSeries = before.isPaused ? !isUpdate : !haveSameFolder(before.settings, settings);
    let changed: Offsite;
    if (isNewSeries) changed = { ...before, ...newSeries(tx, context) };
    else if (isUpdate && !needsBackup(before, settings)) {
      changed = rescheduled(before, settings, dueAtMs);
    } else changed = { ...withoutAttempt(before), isRequested: true };
    tx.update({ ...changed, settings, traits });
    return { isKeyChanged: before.settings.key !== settings.key };
  });
}

function firstTime(settings: OffsiteSettings, nextTime: NextTime, nowMs: number): number {
  try {
    const atMs = nextTime(settings, nowMs);
    if (atMs === undefined) throw new Error("no date matches it");
    return atMs;
  } catch (error) {
    const reason = (error as Error).message.replace(/\.$/, "");
    throw invalid(`the schedule "${settings.cron}" is invalid: ${reason}. Nothing changed.`);
  }
}

function probe(
  port: OffsitePort,
  clock: Clock,
  settings: OffsiteSettings,
): Promise<BucketTraits | undefined> {
  return withDeadline(clock, OFFSITE_PROBE_MS, async (signal) => {
    let traits: BucketTraits | undefined;
    try {
      await port.probe(settings, signal, (found) => (traits = found));
      return traits;
    } catch (error) {
      const reason = signal.aborted
        ? `its test did not end within ${durationText(OFFSITE_PROBE_MS)}. Check the endpoint, and the firewalls of the managers.`
        : (error as Error).message;
      throw precondition(`the leader cannot use the bucket: ${reason} The settings are unchanged.`);
    }
  });
}

export function requireOffsite(tx: Transaction): Offsite {
  const offsite = offsiteOf(tx);
  if (offsite !== undefined) return offsite;
  throw precondition(
    "no bucket is set. Nothing changed. Set one with `swarm-node offsite set s3://BUCKET/PREFIX`.",
  );
}

export function newSeries(
  { nowMs }: Transaction,
  { newId, systemClock }: ControlContext,
): typeof NO_OFFSITE_RECORDS &
  Pick<Offsite, "seriesId" | "isPaused" | "isRequested" | "dueAtMs" | "lateAtMs"> {
  return {
    ...NO_OFFSITE_RECORDS,
    seriesId: newId().slice(-SERIES_ID_LENGTH),
    isPaused: false,
    isRequested: true,
    dueAtMs: systemClock?.now() ?? nowMs,
    lateAtMs: nowMs + OFFSITE_GRACE_MS,
  };
}

/** Fills in the secrets that an update has left empty. */
function withSecretsOf(current: OffsiteSettings, wanted: OffsiteSettings): OffsiteSettings {
  const hasCredentials = wanted.bucket.accessKeyId !== "" || wanted.bucket.secretAccessKey !== "";
  const { accessKeyId, secretAccessKey } = (hasCredentials ? wanted : current).bucket;
  return {
    ...wanted,
    key: wanted.key || current.key,
    bucket: { ...wanted.bucket, accessKeyId, secretAccessKey },
  };
}

/** Whether an update calls for a backup now: for a new key, or because it may end a problem. */
function needsBackup(before: Offsite, settings: OffsiteSettings): boolean {
  const { cron, timeZone, keep } = settings;
  if (before.isPaused || deepEqual({ ...before.settings, cron, timeZone, keep }, settings)) {
    return false;
  }
  const isSettled =
    before.running === undefined &&
    before.failure === undefined &&
    before.backups.at(-1)?.isPartial === false;
  return !isSettled || before.settings.key !== settings.key;
}

/** Moves the next backup to a new schedule. A retry keeps its time. */
function rescheduled(before: Offsite, settings: OffsiteSettings, dueAtMs: number): Offsite {
  const { cron, timeZone } = before.settings;
  const isRetryDue = before.failure !== undefined || before.lostAttempts !== undefined;
  if (isRetryDue || (cron === settings.cron && timeZone === settings.timeZone)) return before;
  return { ...before, dueAtMs, lateAtMs: before.lateAtMs + (dueAtMs - before.dueAtMs) };
}

function haveSameFolder({ bucket: a }: OffsiteSettings, { bucket: b }: OffsiteSettings): boolean {
  return a.url === b.url && a.endpoint === b.endpoint;
}

function haveSameAccess(a: OffsiteSettings, b: OffsiteSettings): boolean {
  return a.key === b.key && deepEqual(a.bucket, b.bucket);
}
