import type { Offsite, Transaction } from "@waggle/swarm-state";
import { backoffMs, forwardAbort, withDeadline } from "@waggle/swarm-state/internal";
import { requireCluster } from "../../control/methods/cluster.ts";
import type { LeaderContext } from "../../loop/reconcilers.ts";
import type { OffsitePort } from "../../ports/offsite.ts";
import { withBackup } from "../../rules/backups.ts";
import { durationText } from "../../rules/format.ts";
import { SHOWN_ERROR_CHARS_MAX } from "../../rules/limits.ts";
import { offsiteOf } from "../../rules/offsite.ts";
import type { NextTime } from "../../rules/schedules/occurrences.ts";
import {
  OFFSITE_ATTEMPT_MS_MAX,
  OFFSITE_BACKOFF,
  OFFSITE_GRACE_MS,
  OFFSITE_OMISSIONS_MAX,
} from "./limits.ts";
import { withCheckedBackup, withoutAttempt } from "./retention.ts";

/** The shortest interval between two writes of a backup's progress to the state. */
const OFFSITE_PROGRESS_MS = 5_000;

export type OffsiteContext = LeaderContext & {
  readonly offsite: OffsitePort;
  readonly nextTime: NextTime;
};

type Running = Offsite & { readonly running: NonNullable<Offsite["running"]> };
type BackupResult = Awaited<ReturnType<OffsitePort["backUp"]>>;

/** The next time of the schedule, by the system clock. */
export function nextScheduledMs(
  { nextTime, systemClock }: OffsiteContext,
  { settings }: Offsite,
): number {
  const nowMs = systemClock.now();
  return nextTime(settings, nowMs) ?? nowMs + OFFSITE_ATTEMPT_MS_MAX;
}

/**
 * Makes one backup, and records its result. The name and the upload are committed before any data
 * is sent. So a deposed leader starts nothing, and its successor knows what to delete.
 */
export async function attemptBackup(context: OffsiteContext, signal: AbortSignal): Promise<void> {
  const { store, clock, systemClock, logger } = context;
  const [atMs, startMs] = [systemClock.now(), clock.now()];
  const begun = await store.update((tx) => beginAttempt(tx, atMs));
  if (begun === undefined) return;
  const { name } = begun.running;
  const cancel = new AbortController();
  const unlink = forwardAbort(signal, cancel);
  // A user may change or remove the settings meanwhile.
  const unsubscribe = store.subscribe(() => {
    if (offsiteOf(store.view())?.running?.name !== name) cancel.abort();
  });
  let result: BackupResult;
  try {
    result = await uploadBackup(context, begun, cancel.signal);
  } catch (error) {
    if (cancel.signal.aborted) return;
    logger.warn({ name, error }, "an off-site backup has failed");
    await updateAttempt(context, name, (offsite) => withFailure(context, offsite, error as Error));
    return;
  } finally {
    unlink();
    unsubscribe();
  }
  const { bytes, isPartial, omissions } = result;
  await updateAttempt(context, name, (offsite, tx) => {
    if (!isPartial) tx.update(withBackup(requireCluster(tx), tx.nowMs, true));
    const dueAtMs = nextScheduledMs(context, offsite);
    const graceMs = OFFSITE_GRACE_MS + 2 * (clock.now() - startMs);
    return {
      ...withCheckedBackup(offsite, { name, atMs, bytes, isPartial }),
      omissions: omissions.slice(0, OFFSITE_OMISSIONS_MAX).map(truncate),
      failure: undefined,
      dueAtMs,
      lateAtMs: clock.now() + (dueAtMs - systemClock.now()) + graceMs,
    };
  });
}

function beginAttempt(tx: Transaction, atMs: number): Running | undefined {
  const offsite = offsiteOf(tx);
  if (offsite === undefined || offsite.isPaused) return undefined;
  const attempts = offsite.attempts + 1;
  const time = new Date(atMs).toISOString().replace(/[-:]|\.\d+/g, "");
  const running = { name: `${time}-${offsite.seriesId}-${attempts}.backup`, progress: "starting" };
  const begun = { ...withoutAttempt(offsite), attempts, running, isRequested: false };
  tx.update(begun);
  return begun;
}

function uploadBackup(
  context: OffsiteContext,
  { settings, running: { name } }: Running,
  parent: AbortSignal,
): Promise<BackupResult> {
  const { clock, logger } = context;
  const record = (fields: Partial<Running["running"]>) =>
    updateAttempt(context, name, (offsite) => ({
      ...offsite,
      running: { ...offsite.running, ...fields },
    }));
  const onUpload = async (uploadId: string): Promise<void> => {
    if (!(await record({ uploadId }))) throw new Error("the backup was cancelled.");
  };
  let recordedAtMs = clock.now();
  const onProgress = (text: string): void => {
    if (clock.now() - recordedAtMs < OFFSITE_PROGRESS_MS) return;
    recordedAtMs = clock.now();
    record({ progress: truncate(text) }).catch((error: unknown) => {
      logger.warn({ name, error }, "could not record the progress of an off-site backup");
    });
  };
  const upload = (signal: AbortSignal) =>
    context.offsite
      .backUp({ settings, name, signal, onUpload, onProgress })
      .catch((cause: unknown) => {
        if (!signal.aborted) throw cause;
        throw new Error(`it did not end within ${durationText(OFFSITE_ATTEMPT_MS_MAX)}.`, {
          cause,
        });
      });
  return withDeadline(clock, OFFSITE_ATTEMPT_MS_MAX, upload, parent);
}

/** Changes the records only if the attempt is still the running one, and says whether it is. */
function updateAttempt(
  { store }: OffsiteContext,
  name: string,
  change: (offsite: Running, tx: Transaction) => Offsite,
): Promise<boolean> {
  return store.update((tx) => {
    const offsite = offsiteOf(tx);
    if (offsite?.running?.name !== name) return false;
    tx.update(change({ ...offsite, running: offsite.running }, tx));
    return true;
  });
}

function withFailure(
  { systemClock }: OffsiteContext,
  offsite: Running,
  { message }: Error,
): Offsite {
  const [atMs, earlier] = [systemClock.now(), offsite.failure?.count ?? 0];
  const hasUploaded = offsite.running.uploadId !== undefined;
  return {
    ...(hasUploaded ? withoutAttempt(offsite) : { ...offsite, running: undefined }),
    failure: { atMs, message: truncate(message), count: earlier + 1 },
    dueAtMs: atMs + backoffMs(earlier, OFFSITE_BACKOFF),
  };
}

function truncate(text: string): string {
  return text.slice(0, SHOWN_ERROR_CHARS_MAX);
}
