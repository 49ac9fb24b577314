import type { CheckedBackup, Offsite, Transaction, UncheckedBackup } from "@waggle/swarm-state";
import { forwardAbort, pathOfPin } from "@waggle/swarm-state/internal";
import { requireCluster } from "../../control/methods/cluster.ts";
import type { LeaderContext } from "../../loop/reconcilers.ts";
import type { OffsiteAttempt, OffsitePort } from "../../ports/offsite.ts";
import { withBackup } from "../../rules/backups.ts";
import { numberOf, offsiteOf, uncheckedOf } from "../../rules/offsite.ts";
import type { NextTime } from "../../rules/schedules/occurrences.ts";
import { OFFSITE_GRACE_MS, OFFSITE_OMISSIONS_MAX, OFFSITE_STALL_MS } from "./limits.ts";
import { withProgress } from "./progress.ts";
import { truncate, withDiscarded, withFailure, withoutAttempt, withUnchecked } from "./records.ts";
import { withCheckedBackup } from "./retention.ts";

export type OffsiteContext = LeaderContext & {
  readonly offsite: OffsitePort;
  readonly nextTime: NextTime;
};

type Running = Offsite & { readonly running: NonNullable<Offsite["running"]> };
type Result = CheckedBackup & { readonly omissions: readonly string[] };

/** The next time of the schedule, by the system clock. */
export function nextScheduledMs(
  { nextTime, systemClock }: Pick<OffsiteContext, "nextTime" | "systemClock">,
  { settings }: Pick<Offsite, "settings">,
  afterMs: number = systemClock.now(),
): number {
  return nextTime(settings, afterMs) ?? afterMs + OFFSITE_STALL_MS;
}

/**
 * Makes one backup, or checks the last upload again, and records the result. The name and the
 * upload are committed before any data is sent. So a deposed leader starts nothing, and its
 * successor knows what to delete.
 */
export async function attemptBackup(context: OffsiteContext, signal: AbortSignal): Promise<void> {
  const { store, clock, systemClock, logger } = context;
  const [atMs, startMs] = [systemClock.now(), clock.now()];
  const begun = await store.update((tx) => beginAttempt(context, tx, atMs));
  if (begun === undefined) return;
  const { name } = begun.running;
  const cancel = new AbortController();
  const unlink = forwardAbort(signal, cancel);
  // A user may change or remove the settings meanwhile.
  const unsubscribe = store.subscribe(() => {
    if (offsiteOf(store.view())?.running?.name !== name) cancel.abort();
  });
  try {
    const result = await runAttempt(context, begun, atMs, cancel.signal);
    const traits = await context.offsite.readTraits(begun.settings.bucket, cancel.signal);
    await updateAttempt(context, name, (offsite, tx) => ({
      ...withResult(context, tx, offsite, { ...result, startMs }),
      // What the bucket does not tell stays as it was, but a lock is claimed only while it is seen.
      traits: { ...offsite.traits, lockDays: undefined, ...traits },
    }));
  } catch (error) {
    if (cancel.signal.aborted) return;
    logger.warn({ name, error }, "an off-site backup has failed");
    await updateAttempt(context, name, (offsite) =>
      withFailure(offsite, (error as Error).message, systemClock.now()),
    );
  } finally {
    unlink();
    unsubscribe();
  }
}

function beginAttempt(context: OffsiteContext, tx: Transaction, atMs: number): Running | undefined {
  const offsite = offsiteOf(tx);
  if (offsite === undefined || offsite.isPaused) return undefined;
  const upload = uploadToCheck(context, offsite, atMs);
  const attempts = offsite.attempts + (upload === undefined ? 1 : 0);
  const time = new Date(atMs).toISOString().replace(/[-:]|\.\d+/g, "");
  const name = upload?.name ?? `${time}-${offsite.seriesId}-${attempts}.backup`;
  const running = { name, progress: "starting" };
  const begun = { ...withoutAttempt(offsite), attempts, running, isRequested: false };
  tx.update(begun);
  return begun;
}

/** The last attempt's upload, if only its check is missing, and no newer backup is wanted yet. */
function uploadToCheck(
  context: OffsiteContext,
  offsite: Offsite,
  nowMs: number,
): UncheckedBackup | undefined {
  const upload = uncheckedOf(offsite).at(-1);
  if (upload === undefined || numberOf(upload) !== offsite.attempts) return undefined;
  if (offsite.isRequested) return undefined;
  const isOutdated = nowMs >= nextScheduledMs(context, offsite, upload.atMs);
  return offsite.failure !== undefined && isOutdated ? undefined : upload;
}

async function runAttempt(
  context: OffsiteContext,
  begun: Running,
  atMs: number,
  parent: AbortSignal,
): Promise<Result> {
  const { settings, running, backups } = begun;
  const { name } = running;
  const commit = async (change: (offsite: Running) => Offsite): Promise<void> => {
    if (!(await updateAttempt(context, name, change))) throw new Error("the backup was cancelled.");
  };
  const record = (fields: Partial<Running["running"]>) =>
    commit((offsite) => ({ ...offsite, running: { ...offsite.running, ...fields } }));
  const recordProgress = (text: string) => record({ progress: truncate(text) });

  return withProgress(context, recordProgress, parent, async (signal, onProgress) => {
    const attempt: OffsiteAttempt = {
      settings,
      name,
      signal,
      onProgress,
      earlierVolumes: backups.flatMap(({ contents }) => contents?.volumes ?? []),
      onUpload: (uploadId) => record({ uploadId }),
      onUploaded: ({ omissions, ...upload }) =>
        commit((offsite) =>
          withUnchecked(offsite, { ...upload, name, atMs, omissions: shorten(omissions) }),
        ),
    };
    const upload = uncheckedOf(begun).find((each) => each.name === name);
    if (upload === undefined) return { ...(await context.offsite.backUp(attempt)), name, atMs };
    if (await context.offsite.check(attempt, upload)) return upload;
    await commit((offsite) => {
      const unchecked = uncheckedOf(offsite).filter((each) => each.name !== name);
      return withDiscarded({ ...offsite, unchecked }, [{ name }]);
    });
    throw new Error("the bucket has lost or changed the upload. Check the storage service.");
  });
}

function withResult(
  context: OffsiteContext,
  tx: Transaction,
  offsite: Offsite,
  {
    name,
    atMs,
    bytes,
    isPartial,
    contents,
    omissions,
    startMs,
  }: Result & { readonly startMs: number },
): Offsite {
  const { clock, systemClock } = context;
  if (!isPartial) tx.update(withBackup(requireCluster(tx), tx.nowMs, true));
  const pins = Array.from(tx.list("volume"), (volume) => volume.name);
  const existing = new Set(pins.filter((pin) => pathOfPin(pin) === undefined));
  const dueAtMs = nextScheduledMs(context, offsite);
  const graceMs = OFFSITE_GRACE_MS + 2 * (clock.now() - startMs);
  return {
    ...withCheckedBackup(offsite, { name, atMs, bytes, isPartial, contents }, existing),
    omissions: shorten(omissions),
    failure: undefined,
    lostAttempts: undefined,
    dueAtMs,
    lateAtMs: clock.now() + (dueAtMs - systemClock.now()) + graceMs,
  };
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

function shorten(omissions: readonly string[]): string[] {
  return omissions.slice(0, OFFSITE_OMISSIONS_MAX).map(truncate);
}
