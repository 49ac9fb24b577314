import { type Node, TaskAccessError, type VolumeAccess } from "@waggle/swarm-state";
import { forwardAbort, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../../clock.ts";
import type { MoveContext } from "../move-attempt.ts";
import { STANDBY_QUERY_TIMEOUT_MS } from "../limits.ts";
import type { ConsistencyGroup } from "./group.ts";
import type { CopyCoordinator } from "./copy-coordinator.ts";

/** One run of the reconciler for one group of volumes. A run makes at most one copy. */
export interface StandbyRun extends MoveContext {
  /** The clock for the timestamps of recovery points, which users compare with their own clocks. */
  readonly systemClock: Pick<Clock, "now">;
  /** The group as it was when the run began. */
  readonly group: ConsistencyGroup;
  readonly moments: CopyCoordinator;
  /** Aborting it ends all calls of this run to nodes. */
  readonly ended: AbortController;
}

/** The part of a run that calls nodes. The transfer of a store needs no more. */
export type NodeRun = Omit<StandbyRun, "group" | "moments">;

/** A copy cannot begin, so no task was paused. The message is for users. */
export class CopyBlockedError extends Error {}

/** Calls a node, with a deadline. */
export function callNode<T>(
  { clock, open, ended }: NodeRun,
  node: Node,
  call: (access: VolumeAccess) => Promise<T>,
): Promise<T> {
  return withDeadline(
    clock,
    STANDBY_QUERY_TIMEOUT_MS,
    async (signal) => call(open(node, signal)),
    ended.signal,
  );
}

/**
 * Runs long work on nodes. The work is aborted if it does not call `progress` for `silenceMs`.
 * @throws TaskAccessError
 */
export async function withStallTimeout<T>(
  { clock, ended }: NodeRun,
  silenceMs: number,
  work: (signal: AbortSignal, progress: () => void) => Promise<T>,
): Promise<T> {
  const own = new AbortController();
  const unlink = forwardAbort(ended.signal, own);
  const noProgress = new TaskAccessError("unavailable", `no progress for ${silenceMs / 1_000} s`);
  const startDeadline = (): (() => void) => clock.setTimer(silenceMs, () => own.abort(noProgress));
  let cancelDeadline = startDeadline();
  try {
    return await work(own.signal, () => {
      cancelDeadline();
      cancelDeadline = startDeadline();
    });
  } catch (error) {
    throw own.signal.reason === noProgress ? noProgress : error;
  } finally {
    cancelDeadline();
    unlink();
    own.abort();
  }
}
