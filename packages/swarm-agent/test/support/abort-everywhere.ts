import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { getEventListeners } from "node:events";
import { expect } from "vitest";
import { settle } from "./clock.ts";

/** One run of a step, with its own task. */
export interface Trial {
  readonly step: (signal: AbortSignal) => Promise<unknown>;
  /** Checks that the task can go on or be removed after the step. */
  readonly after: () => Promise<void>;
}

/**
 * Runs a step again and again, and aborts it one `await` later each time, until it ends before the abort.
 * Fails if an error reaches the process. Resolves with the number of runs that were aborted.
 */
export async function abortEverywhere(begin: () => Promise<Trial>): Promise<number> {
  const escaped: unknown[] = [];
  const note = (error: unknown): void => void escaped.push(error);
  process.on("uncaughtException", note).on("unhandledRejection", note);
  try {
    for (let moment = 0; ; moment += 1) {
      const trial = await begin();
      const wasAborted = await abortAt(moment, trial);
      await trial.after();
      await settle();
      expect(escaped, `aborted at moment ${moment}`).toEqual([]);
      if (!wasAborted) return moment;
    }
  } finally {
    process.off("uncaughtException", note).off("unhandledRejection", note);
  }
}

/**
 * A moment is each continuation of the step. One is skipped if the step could not tell it from the one before: nothing
 * listens to the signal, and nothing has read it in between.
 */
async function abortAt(moment: number, { step }: Trial): Promise<boolean> {
  const controller = new AbortController();
  const { signal } = controller;
  let wasRead = false;
  let isAborted = false;
  const abort = (): void => {
    isAborted = true;
    controller.abort();
  };
  const throwIfAborted = signal.throwIfAborted.bind(signal);
  Object.defineProperties(signal, {
    aborted: { get: () => ((wasRead = true), isAborted) },
    throwIfAborted: {
      value: () => {
        wasRead = true;
        throwIfAborted();
      },
    },
  });
  const inStep = new AsyncLocalStorage<true>();
  let left = moment;
  const hook = createHook({
    after: () => {
      if (inStep.getStore() !== true || left <= 0) return;
      if (!wasRead && getEventListeners(signal, "abort").length === 0) return;
      wasRead = false;
      left -= 1;
      if (left === 0) queueMicrotask(abort);
    },
  }).enable();
  if (moment === 0) abort();
  try {
    await inStep.run(true, () => step(signal));
  } catch (error) {
    if (left > 0) throw error;
  } finally {
    hook.disable();
    inStep.disable();
  }
  return left === 0;
}
