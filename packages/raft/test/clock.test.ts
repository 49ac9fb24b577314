import { expect, it } from "vitest";
import { waitWithTimeout } from "../src/clock.ts";
import { VirtualClock } from "./virtual-clock.ts";

it("atMost leaves no timer when the work ends or fails in time", async () => {
  const clock = new VirtualClock();
  expect(await waitWithTimeout(clock, 1_000, Promise.resolve("done"))).toBe(true);
  expect(clock.pending).toBe(0);
  const failed = waitWithTimeout(clock, 1_000, Promise.reject(new Error("broken")));
  await expect(failed).rejects.toThrow("broken");
  expect(clock.pending).toBe(0);
});

it("atMost waits for hanging work exactly until the timeout", async () => {
  const clock = new VirtualClock();
  let isOver = false;
  const waiting = waitWithTimeout(clock, 1_000, new Promise(() => undefined));
  void waiting.then(() => (isOver = true));
  clock.advance(999);
  await new Promise((resolve) => setImmediate(resolve));
  expect(isOver).toBe(false);
  clock.advance(1);
  expect(await waiting).toBe(false);
  expect(clock.pending).toBe(0);
});
