import { forwardAbort } from "@waggle/swarm-state/internal";
import type { LeaderContext } from "../../loop/reconcilers.ts";
import { durationText } from "../../rules/format.ts";
import { OFFSITE_STALL_MS } from "./limits.ts";

/** The shortest interval between two writes of a backup's progress to the state. */
const OFFSITE_PROGRESS_MS = 5_000;

/**
 * Runs `work`, and passes its latest progress to `record` every few seconds. A large backup may
 * take days, so the deadline counts from the last change of the progress.
 */
export async function withProgress<T>(
  { clock, logger }: Pick<LeaderContext, "clock" | "logger">,
  record: (text: string) => Promise<void>,
  parent: AbortSignal,
  work: (signal: AbortSignal, onProgress: (text: string) => void) => Promise<T>,
): Promise<T> {
  const stop = new AbortController();
  const unlink = forwardAbort(parent, stop);
  let [latest, recorded, changedAtMs] = ["", "", clock.now()];
  const tick = (): void => {
    if (stop.signal.aborted) return;
    stopTimer = clock.setTimer(OFFSITE_PROGRESS_MS, tick);
    if (latest !== recorded) {
      [recorded, changedAtMs] = [latest, clock.now()];
      record(latest).catch((error: unknown) => {
        logger.warn({ error }, "could not record the progress of an off-site backup");
      });
    } else if (clock.now() - changedAtMs >= OFFSITE_STALL_MS) stop.abort();
  };
  let stopTimer = clock.setTimer(OFFSITE_PROGRESS_MS, tick);
  try {
    return await work(stop.signal, (text) => (latest = text));
  } catch (cause) {
    if (!stop.signal.aborted || parent.aborted) throw cause;
    throw new Error(`it made no progress for ${durationText(OFFSITE_STALL_MS)}.`, { cause });
  } finally {
    stopTimer();
    unlink();
  }
}
