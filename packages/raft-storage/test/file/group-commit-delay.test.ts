import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { GroupCommitDelay } from "../../src/file/group-commit-delay.ts";
import { TURN_INTERVAL_MS } from "../../src/limits.ts";

beforeEach(() => vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => vi.useRealTimers());

it("skips the event loop turn for a single writer, for a limited time", async () => {
  let turns = 0;
  const delay = new GroupCommitDelay(() => ((turns += 1), Promise.resolve()));
  const commit = async (calls: number): Promise<number> => {
    await delay.wait();
    delay.committed(calls);
    return turns;
  };
  expect(await commit(1)).toBe(1);
  expect(await commit(1)).toBe(1);
  vi.advanceTimersByTime(TURN_INTERVAL_MS);
  expect(await commit(1)).toBe(2);
  expect(await commit(2)).toBe(2);
  // Others write, too: they are waited for.
  expect(await commit(2)).toBe(3);
  expect(await commit(1)).toBe(4);
  expect(await commit(1)).toBe(4);
});
