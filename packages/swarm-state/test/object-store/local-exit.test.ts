import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Store } from "./group.ts";
import { kinds, localStore } from "./stores.ts";

const timers = new Set<NodeJS.Timeout>();

beforeEach(() => {
  timers.clear();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] });
  const { setTimeout, clearTimeout } = globalThis;
  vi.stubGlobal("setTimeout", (call: () => void, delayMs: number) => {
    const timer = setTimeout(() => {
      timers.delete(timer);
      call();
    }, delayMs);
    timers.add(timer);
    return timer;
  });
  vi.stubGlobal("clearTimeout", (timer: NodeJS.Timeout) => {
    timers.delete(timer);
    clearTimeout(timer);
  });
});

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

/** Runs a program until Node would exit, or for 5 s. */
async function run(program: (store: Store) => Promise<unknown>) {
  let outcome = "exits early";
  void program(localStore({ kinds })).then(() => (outcome = "done"));
  for (let elapsedMs = 0; elapsedMs < 5_000; elapsedMs += 10) {
    await vi.advanceTimersByTimeAsync(10);
    if (![...timers].some((timer) => timer.hasRef())) return outcome;
  }
  return "hangs";
}

const SHORT = { ttlMs: 500, keepAlive: false };
const pause = () => new Promise((resolve) => setTimeout(resolve, 50));

test.each(
  Object.entries<(store: Store) => Promise<unknown>>({
    "keeps a lease": (store) => store.grantLease({ ttlMs: 100 }),
    "keeps a lease that it does not renew": async (store) =>
      (await store.grantLease({ keepAlive: false })).signal.aborted,
    "keeps a watched election and its waiters": async (store) => {
      store.watch();
      (await store.campaign("counter", "a", 1)).signal.addEventListener("abort", String);
      void store.campaign("counter", "a", 2, { keepAlive: false });
      void store.campaign("counter", "a", 3, { signal: new AbortController().signal });
    },
    "keeps a long lease that it has observed": async (store) => {
      const lease = await store.grantLease({ ttlMs: 60_000, keepAlive: false });
      lease.signal.addEventListener("abort", String);
      store.subscribe(String);
      await store.update((tx) => tx.put("counter", "a", 1, { lease }));
    },
    "awaits a lock whose holder expires": async (store) => {
      await store.lock("a", SHORT);
      await pause();
      await store.lock("a");
    },
    "awaits a lock until a timer without a reference aborts": async (store) => {
      const stop = new AbortController();
      setTimeout(() => stop.abort(), 500).unref();
      await store.lock("a");
      await store.lock("a", { signal: stop.signal }).catch(String);
    },
    "awaits the signal of a lease": async (store) => {
      const { signal } = await store.grantLease(SHORT);
      await pause();
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
    },
    "awaits an expiry in a watch": async (store) => {
      await store.campaign("counter", "a", 1, SHORT);
      await pause();
      await store.watch().next();
    },
    "awaits an expiry in a listener": async (store) => {
      const lease = await store.grantLease(SHORT);
      const deleted = new Promise((resolve) => {
        store.subscribe(({ changes }) => changes[0]?.type === "delete" && resolve(true));
      });
      await pause();
      await store.update((tx) => tx.put("counter", "a", 1, { lease }));
      await deleted;
    },
  }),
)("a program on a local log ends in time if it %s", async (_name, program) => {
  expect(await run(program)).toBe("done");
});
