import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "@waggle/node/internal";

/** The poll interval backs off, because most checks start a program. */
const POLL_MS_MIN = 50;
const POLL_MS_MAX = 400;
/** Enough for a busy machine. Only a test that fails waits this long. */
const TIMEOUT_MS = 60_000;

export interface WaitOptions {
  /** Default 60 000. */
  readonly timeoutMs?: number;
  /** Delay between two checks. Default: from 50 to 400. */
  readonly pollMs?: number;
  /** Describes the current state for the error message. */
  readonly describe?: () => Promise<string>;
  /** Stops waiting with its reason. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Calls `probe` until it returns a value, and returns this value. After the timeout, throws an
 * error with the expected condition and the last observation: an error, or the result of
 * `describe`.
 */
export async function waitUntil<T>(
  what: string,
  probe: () => Promise<T | undefined> | T | undefined,
  options: WaitOptions = {},
): Promise<T> {
  const { timeoutMs = TIMEOUT_MS } = options;
  const deadline = performance.now() + timeoutMs;
  let lastError: unknown;
  for (let delayMs = POLL_MS_MIN; ; delayMs = Math.min(delayMs * 1.5, POLL_MS_MAX)) {
    options.signal?.throwIfAborted();
    try {
      const value = await probe();
      if (value !== undefined) return value;
      lastError = undefined;
    } catch (error) {
      lastError = error;
    }
    if (performance.now() > deadline) break;
    await sleep(options.pollMs ?? delayMs);
  }
  const seen = lastError === undefined ? await options.describe?.() : messageOf(lastError);
  const message = `waited ${timeoutMs} ms for ${what}${seen === undefined ? "" : `; last seen: ${seen}`}`;
  throw new Error(message, { cause: lastError });
}
