import { type Node, TaskAccessError, type VolumeAccess } from "@waggle/swarm-state";
import { forwardAbort, withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../../../clock.ts";
import type { MoveContext } from "../attempt.ts";
import { STANDBY_ASK_MS_MAX } from "../limits.ts";
import type { Group } from "./group.ts";
import type { Moments } from "./moments.ts";

/** One run of the reconciler for one group of volumes. A run makes at most one copy. */
export interface StandbyRun extends MoveContext {
  readonly newId: () => string;
  /** The clock for the timestamps of recovery points, which users compare with their own clocks. */
  readonly systemClock: Pick<Clock, "now">;
  /** The group as it was when the run began. */
  readonly group: Group;
  readonly moments: Moments;
  /** Aborting it ends all calls of this run to nodes. */
  readonly ended: AbortController;
}

/** The part of a run that calls nodes. The transfer of a store needs no more. */
export type NodeRun = Omit<StandbyRun, "group" | "moments">;

/** A copy cannot begin, so no task was paused. The message is for users. */
export class CopyBlockedError extends Error {}

/** Calls a node, with a deadline. */
export function askNode<T>(
  { clock, open, ended }: NodeRun,
  node: Node,
  call: (access: VolumeAccess) => Promise<T>,
): Promise<T> {
  return withDeadline(
    clock,
    STANDBY_ASK_MS_MAX,
    async (signal) => call(open(node, signal)),
    ended.signal,
  );
}

/** Runs long work on nodes. The work is aborted if it does not call `progress` for `silenceMs`. @throws TaskAccessError */
export async function whileAdvancing<T>(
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
