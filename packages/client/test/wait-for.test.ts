import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { waitFor } from "../src/wait-for.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

const nothing = () => vi.fn<() => Promise<number | undefined>>().mockResolvedValue(undefined);

test("without a deadline, it polls until there is a result", async () => {
  const poll = nothing();
  const result = waitFor({ pollMs: 60_000 }, poll);
  await vi.advanceTimersByTimeAsync(3_600_000);
  poll.mockResolvedValue(0);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await result).toBe(0);
});

test("it polls once more after the deadline, and then gives up", async () => {
  const poll = nothing();
  const result = waitFor({ timeoutMs: 600 }, poll);
  await vi.advanceTimersByTimeAsync(750);
  expect(await result).toBeUndefined();
  expect(poll).toHaveBeenCalledTimes(4);
});

test("an abort ends the pause, and rejects with its reason", async () => {
  const poll = nothing();
  const stop = new AbortController();
  const result = waitFor({ signal: stop.signal }, poll);
  await vi.advanceTimersByTimeAsync(100);
  stop.abort(new Error("interrupted"));
  await expect(result).rejects.toThrow("interrupted");
  expect(poll).toHaveBeenCalledOnce();
  expect(vi.getTimerCount()).toBe(0);
});
