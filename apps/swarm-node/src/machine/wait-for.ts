import { setTimeout as sleep } from "node:timers/promises";
import { MACHINE_WAIT_MS } from "../limits.ts";

const POLL_MS = 100;

/** Asks until there is a result. Resolves to `undefined` after {@link MACHINE_WAIT_MS}. */
export async function waitFor<T>(
  ask: () => Promise<T | undefined>,
  signal?: AbortSignal,
): Promise<T | undefined> {
  const deadline = performance.now() + MACHINE_WAIT_MS;
  for (;;) {
    const result = await ask();
    if (result !== undefined || performance.now() > deadline) return result;
    await sleep(POLL_MS, undefined, { signal });
  }
}
