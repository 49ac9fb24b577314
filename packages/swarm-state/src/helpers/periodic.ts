import { forwardAbort, sleep, type Timers } from "./abort.ts";
import { messageOf } from "./values.ts";

export interface PeriodicOptions {
  /** If it has `setCheckTimer`, that is used, so that periodic work shares its wake-ups. */
  readonly clock: Timers & { readonly setCheckTimer?: Timers["setTimer"] | undefined };
  readonly logger: { warn(message: string, fields: { readonly error: string }): void };
  /** Stops the work. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the first run starts during the call. Default: it starts after one interval. */
  readonly immediate?: boolean;
}

/** Controls work that runs periodically. Each run gets it as its argument. */
export interface PeriodicWork {
  /** Aborted when the work is stopped. */
  readonly signal: AbortSignal;
  /** Starts the next run now, or as soon as the current run has ended. */
  readonly wake: () => void;
  /** Starts no further run. */
  readonly stop: () => void;
}

/**
 * Runs `work` repeatedly until it is stopped, with a pause of `intervalMs` after each run. An error
 * does not stop it, and is logged as "could not `action`", unless the previous run had the same
 * error. `ended` resolves after the last run, and never rejects.
 */
export function runPeriodically(
  { clock, logger, signal: parent, immediate = false }: PeriodicOptions,
  action: string,
  intervalMs: number,
  work: (periodic: PeriodicWork) => unknown,
): PeriodicWork & { readonly ended: Promise<void> } {
  const timers: Timers = {
    setTimer: (delayMs, call) =>
      clock.setCheckTimer?.(delayMs, call) ?? clock.setTimer(delayMs, call),
  };
  const stopped = new AbortController();
  const { signal } = stopped;
  let pause = new AbortController();
  let lastError: string | undefined;
  const periodic = { signal, wake: () => pause.abort(), stop: () => stopped.abort() };
  signal.addEventListener("abort", periodic.wake);
  const release = forwardAbort(parent, stopped);

  const runOnce = async (): Promise<void> => {
    pause = new AbortController();
    try {
      await work(periodic);
      lastError = undefined;
    } catch (cause) {
      const error = messageOf(cause);
      // A run that is interrupted by the stop has not failed.
      if (error !== lastError && !signal.aborted) logger.warn(`could not ${action}`, { error });
      lastError = error;
    }
  };
  const run = async (): Promise<void> => {
    if (!immediate) await sleep(timers, intervalMs, pause.signal);
    while (!signal.aborted) {
      await runOnce();
      await sleep(timers, intervalMs, pause.signal);
    }
  };
  return { ...periodic, ended: run().finally(release) };
}
