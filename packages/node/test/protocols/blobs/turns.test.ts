import { Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { BLOB_READERS_AT_ONCE } from "../../../src/protocols/blobs/limits.ts";
import { Turns } from "../../../src/protocols/blobs/turns.ts";
import { systemClock } from "../../../src/system/clock.ts";

test("a stream gets keepalives while the link is busy, and a turn when all others stall", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const turns = new Turns({ ...systemClock, awake: () => Date.now() }, 1_000);
  const open = () => turns.take(Readable.from([Buffer.from("a")]), new AbortController().signal);
  for (let count = 0; count < BLOB_READERS_AT_ONCE; count++) await open().next();
  const lengths: number[] = [];
  const reading = (async () => {
    for await (const { length } of open()) lengths.push(length);
  })();
  for (let seconds = 0; seconds < 20; seconds++) {
    turns.recordProgress();
    await vi.advanceTimersByTimeAsync(1_000);
  }
  expect(lengths).toEqual(Array(20).fill(0));
  await vi.advanceTimersByTimeAsync(5_000);
  await reading;
  expect(lengths.at(-1)).toBe(1);
});
