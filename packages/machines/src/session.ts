import { setTimeout as sleep } from "node:timers/promises";
import type { Environment } from "@waggle/client/internal";
import { NODE_WAIT_MS, PROGRESS_INTERVAL_MS } from "./limits.ts";

/** What a command gets from the program that runs it. */
export interface Session {
  /** The name of the swarm's context. */
  readonly context: string;
  readonly env: Environment;
  readonly signal: AbortSignal;
  /** Gets each line for the user. */
  readonly say: (line: string) => void;
  /** Absent without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  /** Absent without a terminal. */
  readonly askPassword?: ((prompt: string) => Promise<string>) | undefined;
}

/** Says what `describe` returns now and then, until `work` has ended. */
export async function withProgress<T>(
  { say }: Pick<Session, "say">,
  describe: () => string,
  work: Promise<T>,
): Promise<T> {
  const timer = setInterval(() => say(`  ${describe()}`), PROGRESS_INTERVAL_MS);
  return work.finally(() => clearInterval(timer));
}

const POLL_MS = 250;

/** Asks until there is a result. Resolves to `undefined` after the deadline. */
export async function waitFor<T>(
  { signal }: Pick<Session, "signal">,
  ask: () => Promise<T | undefined>,
  timeoutMs: number = NODE_WAIT_MS,
): Promise<T | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const result = await ask();
    if (result !== undefined || performance.now() > deadline) return result;
    await sleep(POLL_MS, undefined, { signal });
  }
}
