import type { Offsite, OffsiteSettings, Transaction } from "@waggle/swarm-state";
import { OFFSITE_ID, offsiteSettingsSchema, withDeadline } from "@waggle/swarm-state/internal";
import { flag, record } from "@waggle/swarm-state/schema";
import { FORWARD_RETRY_FOR_MS } from "../../control/limits.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../../control/method.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { durationText } from "../../rules/format.ts";
import { NO_OFFSITE_RECORDS, offsiteOf, offsiteProblem } from "../../rules/offsite.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import type { OffsiteReads, OffsiteWrites } from "./api.ts";
import { OFFSITE_GRACE_MS, OFFSITE_KEEP_MAX } from "./limits.ts";
import { withoutAttempt } from "./retention.ts";

/** Time for the test of a bucket. */
const OFFSITE_PROBE_MS = 20_000;

const SERIES_ID_LENGTH = 8;

export const offsiteReads: ReadMethods<OffsiteReads> = {
  getOffsite: (view, _request, { clock }) => {
    const offsite = offsiteOf(view);
    if (offsite === undefined) return undefined;
    const { bucket, cron, timeZone, keep, exclude, asIs, maxPauseMs } = offsite.settings;
    const { url, endpoint, region } = bucket;
    const shown = { url, endpoint, region, cron, timeZone, keep, exclude, asIs, maxPauseMs };
    return {
      backups: offsite.backups,
      nextAtMs: offsite.isPaused ? undefined : offsite.dueAtMs,
      problem: offsiteProblem(offsite, clock?.now() ?? offsite.updatedAtMs),
      details: {
        ...shown,
        progress: offsite.running?.progress ?? (offsite.isRequested ? "starting" : undefined),
        failure: offsite.failure?.message,
        omissions: offsite.omissions,
      },
    };
  },
};

export const offsiteWrites: WriteMethods<OffsiteWrites> = {
  setOffsite: {
    request: record({ settings: offsiteSettingsSchema }),
    answer: record({ isKeyChanged: flag }),
    timeoutMs: OFFSITE_PROBE_MS + FORWARD_RETRY_FOR_MS,
    run: async (context, { settings }) => {
      await checkSettings(context, settings);
      return context.store.update((tx) => storeSettings(tx, settings, context));
    },
  },
  runOffsite: {
    request: record({ resume: flag }),
    run: (context, { resume }) => context.store.update((tx) => requestBackup(tx, resume, context)),
  },
  removeOffsite: {
    request: record({ clusterId: requestId }),
    run: ({ store }, { clusterId }) =>
      store.update((tx) => {
        requireObject(tx, "cluster", clusterId);
        if (tx.count("offsite") > 0) tx.delete("offsite", OFFSITE_ID);
      }),
  },
};

async function checkSettings(context: ControlContext, settings: OffsiteSettings): Promise<void> {
  const { store, caller, clock, offsite, nextTime } = context;
  if (isRestricted(caller)) throw permissionDenied(caller, "set up off-site backups");
  if (clock === undefined || offsite === undefined || nextTime === undefined) {
    throw new ControlError("unimplemented", "this manager cannot make off-site backups");
  }
  if (settings.keep < 1 || settings.keep > OFFSITE_KEEP_MAX) {
    throw invalid(`keep from 1 to ${OFFSITE_KEEP_MAX} backups. Nothing changed.`);
  }
  try {
    if (nextTime(settings, clock.now()) === undefined) throw new Error("no date matches it");
  } catch (error) {
    const reason = (error as Error).message.replace(/\.$/, "");
    throw invalid(`the schedule "${settings.cron}" is invalid: ${reason}. Nothing changed.`);
  }
  // A follower fails in this transaction, before any request is sent.
  await store.update(offsiteOf);
  await withDeadline(clock, OFFSITE_PROBE_MS, (signal) =>
    offsite.probe(settings, signal).catch((error: unknown) => {
      const reason = signal.aborted
        ? `its test did not end within ${durationText(OFFSITE_PROBE_MS)}. Check the endpoint, and the firewalls of the managers.`
        : (error as Error).message;
      throw precondition(`the leader cannot use the bucket: ${reason} The settings are unchanged.`);
    }),
  );
}

function storeSettings(tx: Transaction, settings: OffsiteSettings, context: ControlContext) {
  const before = offsiteOf(tx);
  if (before === undefined) {
    tx.create<Offsite>({ kind: "offsite", id: OFFSITE_ID, settings, ...newSeries(tx, context) });
    return { isKeyChanged: false };
  }
  const { bucket, key } = before.settings;
  const isSameFolder =
    bucket.url === settings.bucket.url && bucket.endpoint === settings.bucket.endpoint;
  tx.update(
    isSameFolder && !before.isPaused
      ? { ...withoutAttempt(before), settings, isRequested: true }
      : { ...before, settings, ...newSeries(tx, context) },
  );
  return { isKeyChanged: key !== settings.key };
}

function requestBackup(tx: Transaction, resume: boolean, context: ControlContext): void {
  const offsite = offsiteOf(tx);
  if (offsite === undefined) {
    throw precondition(
      "no bucket is set. Nothing changed. Set one with `swarm-node offsite set s3://BUCKET/PREFIX`.",
    );
  }
  if (offsite.isPaused && !resume) {
    throw precondition(
      "this swarm was restored, so its off-site backups are paused. Nothing changed. If it replaces the original swarm, run `swarm-node offsite resume`.",
    );
  }
  tx.update({ ...offsite, ...(offsite.isPaused && newSeries(tx, context)), isRequested: true });
}

function newSeries({ nowMs }: Transaction, { newId, systemClock }: ControlContext) {
  return {
    ...NO_OFFSITE_RECORDS,
    seriesId: newId().slice(-SERIES_ID_LENGTH),
    isPaused: false,
    isRequested: true,
    dueAtMs: systemClock?.now() ?? nowMs,
    lateAtMs: nowMs + OFFSITE_GRACE_MS,
  };
}
