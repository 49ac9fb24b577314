import { once } from "node:events";
import { expect, test } from "vitest";
import { StoreLocks, type StoreUse } from "../../../src/docker/copies/store-locks.ts";

test.each([
  ["change", "change", "ends it"],
  ["change", "read", "waits"],
  ["change", "check", "waits"],
  ["check", "read", "ends it"],
  ["read", "read", "waits"],
  ["read", "change", "store-is-read"],
  ["read", "check", "store-is-read"],
  ["read", "unpack", "ends it"],
] as [StoreUse["kind"], StoreUse["kind"], string][])(
  "while a call of the kind %s has a store, one of the kind %s: %s",
  async (first, second, outcome) => {
    const locks = new StoreLocks();
    const caller = new AbortController();
    const running = await new Promise<AbortSignal>((resolve) => {
      void locks.withLock("store", { kind: first, signal: caller.signal }, async (signal) => {
        resolve(signal);
        await once(signal, "abort");
      });
    });
    const later = locks.withLock("store", { kind: second }, () => Promise.resolve());
    const behaviour = running.aborted ? "ends it" : "waits";
    caller.abort();
    const reasonOf = (error: { reason: string }) => error.reason;
    expect(await later.then(() => behaviour, reasonOf)).toBe(outcome);
  },
);
