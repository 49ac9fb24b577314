import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { getEventListeners } from "node:events";
import { expect } from "vitest";
import { settle } from "./clock.ts";

/** One run of a step, with its own task. */
export interface Trial {
  readonly step: (signal: AbortSignal) => Promise<unknown>;
  /** Checks that the task can continue or be removed after the step. */
  readonly after: () => Promise<void>;
}

/**
 * Runs a step again and again, and aborts it at another `await` each time, until it meets no new
 * one. Fails if an error reaches the process. Resolves with the number of runs that were aborted.
 */
export async function abortEverywhere(begin: () => Promise<Trial>): Promise<number> {
  const escaped: unknown[] = [];
  const note = (error: unknown): void => void escaped.push(error);
  process.on("uncaughtException", note).on("unhandledRejection", note);
  try {
    for (const tried = new Set<string>(); ;) {
      const trial = await begin();
      const place = await abortOnce(trial, tried);
      await trial.after();
      await settle();
      expect(escaped, `aborted at ${place}`).toEqual([]);
      if (place === undefined) return tried.size;
      tried.add(place);
    }
  } finally {
    process.off("uncaughtException", note).off("unhandledRejection", note);
  }
}

/**
 * Aborts the step after its first continuation from a place that was not tried, and returns that
 * place. A place is a call stack, so a loop that polls adds no runs on a slow machine. A
 * continuation is skipped if the step could not tell it from the one before: nothing listens to the
 * signal, and nothing has read it in between.
 */
async function abortOnce({ step }: Trial, tried: ReadonlySet<string>): Promise<string | undefined> {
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
  const origins = new Map<number, Error>();
  let place = tried.size === 0 ? "the start" : undefined;
  const hook = createHook({
    init: (id) => {
      if (inStep.getStore() === true && place === undefined) origins.set(id, origin());
    },
    after: (id) => {
      if (!origins.has(id) || place !== undefined) return;
      if (!wasRead && getEventListeners(signal, "abort").length === 0) return;
      wasRead = false;
      // Writing the stack as text takes most of the time.
      const here = origins.get(id)!.stack!;
      if (tried.has(here)) return;
      place = here;
      queueMicrotask(abort);
    },
  }).enable();
  if (place !== undefined) abort();
  try {
    await inStep.run(true, () => step(signal));
  } catch (error) {
    if (place === undefined) throw error;
  } finally {
    hook.disable();
    inStep.disable();
  }
  return place;
}

/**
 * The first three frames are this file's and Node's. Longer stacks take longer to read, and add
 * runs for the same `await`.
 */
function origin(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 8;
  const error = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}
