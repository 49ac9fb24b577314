import { TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import type { StandbyCopy, StandbySettings, Volume } from "@waggle/swarm-state";
import { requireObject } from "../../../require.ts";
import type { WantedPoint } from "../../../rules/deployment-points.ts";
import { MOVE_ERROR_CHARS_MAX, STANDBY_CHECK_MS } from "../limits.ts";
import { permanentError } from "../moving.ts";
import { checkNode, checkStores } from "./check.ts";
import { chooseTarget, hasNewCandidate, currentTarget } from "./choose.ts";
import { copyGroup } from "./copy.ts";
import { failoverAdvice, whyNoSource } from "./group.ts";
import type { CoordinatedCopy } from "./copy-coordinator.ts";
import { fetchPoints, awaitedPoint } from "./recovery-points.ts";
import { recordCopy, recordExpiry, recordProblem, recordSettings, recordTarget } from "./record.ts";
import { CopyBlockedError, type StandbyRun } from "./run.ts";
import { firstRetryMs, isComparisonDue, nextCopyAtMs, type RetryState } from "./schedule.ts";

/** A standby that services ask for, and that has data to copy. */
interface WantedStandby {
  /** All volumes of a group have the same node and the same standby, so this one stands for all. */
  readonly volume: Volume;
  readonly settings: StandbySettings;
  readonly retries: RetryState;
  /** The point that a deployment waits for. */
  readonly point: WantedPoint | undefined;
}

/** Performs the work that is due for the standby of a group. Returns the time of the next run. */
export async function maintainStandby(run: StandbyRun, retries: RetryState): Promise<number> {
  const { store, clock, group } = run;
  await recordSettings(run);

  const [volume] = group.created;
  const point = awaitedPoint(run);
  const isRequested = group.created.some(
    ({ standby }) => standby?.requestedAtMs !== undefined && standby.problem === undefined,
  );
  const isUrgent = point !== undefined || (isRequested && group.settings !== undefined);
  let areStoresWhole = true;
  // A deployment or a shutdown must not wait for a check.
  if (retries.checkStoresAtMs <= clock.now() && !isUrgent) {
    await recordExpiry(run);
    areStoresWhole = await checkStores(run);
    retries.checkStoresAtMs = clock.now() + STANDBY_CHECK_MS;
  }

  const { settings } = group;
  if (settings === undefined || volume === undefined) return retries.checkStoresAtMs;
  const standby = { volume, settings, retries, point };
  retries.noteSetup({ settings, point, storeId: currentTarget(run, volume)?.storeId });
  try {
    const obstacle = whyNoSource(store.view(), group);
    if (obstacle !== undefined) throw new CopyBlockedError(obstacle);

    const goodCopy = areStoresWhole && !isUrgent ? goodCopyOf(run, volume) : undefined;
    const dueAtMs = goodCopy === undefined ? 0 : nextCopyAtMs(goodCopy, settings);
    const startAtMs = Math.max(dueAtMs, retries.retryAtMs);
    if (startAtMs > clock.now()) {
      return point ? startAtMs : Math.min(startAtMs, retries.checkStoresAtMs);
    }

    if (point === undefined) await makeCopy(run, standby);
    else await run.moments.participate(run, point, (moment) => makeCopy(run, standby, moment));
    retries.noteSuccess();
    return clock.now();
  } catch (error) {
    if (wasInterrupted(run)) return clock.now();
    const isStoreRead = error instanceof TaskAccessError && error.reason === "store-is-read";
    if (!isStoreRead) await noteProblem(run, standby, error);
    return clock.now() + firstRetryMs(settings);
  }
}

/**
 * The steps of one copy: choose a store, check its node, copy, and record the result.
 * @throws CopyBlockedError, TaskAccessError
 */
async function makeCopy(
  run: StandbyRun,
  standby: WantedStandby,
  moment?: CoordinatedCopy,
): Promise<void> {
  const { store, clock } = run;
  const { volume, settings, retries, point } = standby;
  const startMs = clock.now();
  // Check the source node first, because `chooseTarget` queries it too.
  const source = requireObject(store.view(), "node", volume.nodeId);
  await checkNode(run, source);

  const chosen = await chooseTarget(run, volume, retries.failedNodeIds);
  const isRecorded = await recordTarget(run, chosen);
  if (!isRecorded) run.ended.abort();
  run.ended.signal.throwIfAborted();

  const target = requireObject(store.view(), "node", chosen.nodeId);
  await checkNode(run, target);

  const { storeId } = chosen;
  const comparedAtMs = validComparisonAtMs(volume, storeId);
  const options = {
    storeId,
    maxPauseMs: settings.maxPauseMs,
    isThorough: comparedAtMs === undefined,
    keepMs: settings.keepMs,
    name: point?.name,
  };
  const copy = await copyGroup(run, { source, target }, options, moment);

  const kept = await fetchPoints(run, { node: target, storeId }, settings);
  if (point !== undefined && kept === undefined) {
    throw permanentError(`node ${hostnameOf(target)} has not kept the point in time`);
  }
  await recordCopy(run, chosen, copy, { startMs, comparedAtMs, points: kept });
}

/** The last copy, unless something is wrong with it or with its store. */
function goodCopyOf(run: StandbyRun, volume: Volume): StandbyCopy | undefined {
  const { copy, problem } = volume.standby ?? {};
  if (copy === undefined || copy.isLost === true || problem !== undefined) return undefined;
  const isOfEarlierPin = run.group.created.some(
    ({ standby, sinceMs }) => (standby?.copy?.source?.sinceMs ?? sinceMs) !== sinceMs,
  );
  if (isOfEarlierPin || copy.isDamaged === true || hasNewCandidate(run, volume)) return undefined;
  const isInCurrentStore = copy.storeId === currentTarget(run, volume)?.storeId;
  const isNodeDown = run.store.view().get("node", copy.nodeId)?.status.state === "down";
  return isInCurrentStore && !isNodeDown ? copy : undefined;
}

/**
 * When all files of this store were last compared with the volumes. `undefined` if the next copy
 * must do that.
 */
function validComparisonAtMs({ standby }: Volume, storeId: string): number | undefined {
  const last = standby?.copy;
  return last?.storeId === storeId && !isComparisonDue(last) ? last.comparedAtMs : undefined;
}

/**
 * Whether the reconciler has ended the run: a move has begun, a pin has changed, or a node is down.
 */
function wasInterrupted({ ended: { signal } }: StandbyRun): boolean {
  return signal.aborted;
}

/**
 * Records the problem for users. After a copy that has failed, it also delays the next one. Throws
 * unexpected errors again.
 */
async function noteProblem(run: StandbyRun, standby: WantedStandby, error: unknown): Promise<void> {
  const { volume, settings, retries, point } = standby;
  if (error instanceof CopyBlockedError) {
    await recordProblem(run, { message: error.message.slice(0, MOVE_ERROR_CHARS_MAX) });
    return;
  }
  if (!(error instanceof TaskAccessError)) throw error;
  const view = run.store.view();
  // This run may have chosen another store.
  const storeId = volumeNamed(view, volume.name)?.standby?.target?.storeId;
  retries.noteFailure(error, { settings, point, storeId }, run.clock.now());
  const cause = error.message.slice(0, MOVE_ERROR_CHARS_MAX).replace(/\.$/, "");
  const advice = error.code === "not-found" ? failoverAdvice(view, volume) : "";
  const message = `The last attempt failed: ${cause}.${advice}`;
  const { reason, nodeId } = error;
  await recordProblem(run, { message, ...(reason && { reason }), ...(nodeId && { nodeId }) });
}
