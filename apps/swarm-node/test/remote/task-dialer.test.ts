import { PassThrough } from "node:stream";
import { ClientError, type PortForward } from "@waggle/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { TaskDialer } from "../../src/remote/task-dialer.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const FULL = new ClientError("refused", "the manager is full", { status: 429 });

const pass = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));

/** Opens `count` connections at once. Each result is "connected", or the error. */
function burst(count: number, reachTask: () => Promise<unknown>) {
  const session: PortForward = {
    connect: () => reachTask().then(() => new PassThrough()),
    close: () => undefined,
  };
  const open = vi.fn(() => Promise.resolve(session));
  const onWaiting = vi.fn();
  const dialer = new TaskDialer(session, { open, onWaiting, signal: new AbortController().signal });
  const results: unknown[] = [];
  for (let index = 0; index < count; index++) {
    dialer
      .connect(() => true)
      .then(
        () => results.push("connected"),
        (error: unknown) => results.push(error),
      );
  }
  return { results, open, onWaiting };
}

test("a burst waits for as long as its connections keep reaching a busy task", async () => {
  let opening = 0;
  const { results } = burst(256, async () => {
    const isOverloaded = (opening += 1) > 10;
    await pass(2_000);
    opening -= 1;
    if (isOverloaded) throw new ClientError("refused", "no answer", { status: 503 });
  });
  await vi.runAllTimersAsync();
  expect(results).toEqual(Array(256).fill("connected"));
});

test("connections beyond the manager's limit wait for a free slot, in the same session", async () => {
  let freeSlots = 5;
  const { results, open, onWaiting } = burst(25, () => {
    if (freeSlots === 0) return Promise.reject(FULL);
    return Promise.resolve((freeSlots -= 1));
  });
  await vi.advanceTimersByTimeAsync(20_000);
  expect(results).toHaveLength(5);
  expect(onWaiting).toHaveBeenCalledWith(FULL);
  freeSlots = 10;
  await vi.advanceTimersByTimeAsync(25_000);
  expect(results).toEqual(Array(15).fill("connected"));
  await vi.advanceTimersByTimeAsync(10_000);
  expect(results.slice(15)).toEqual(Array(10).fill(FULL));
  expect(open).not.toHaveBeenCalled();
});

test("all waiting connections fail with the first ones if the manager hangs", async () => {
  const late = new ClientError("timeout", "late");
  const { results } = burst(100, () => pass(60_000).then(() => Promise.reject(late)));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(results).toEqual(Array(100).fill(late));
});
