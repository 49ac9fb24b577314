import { expect, test } from "vitest";
import { LinkDelay } from "../../../src/protocols/blobs/link-delay.ts";

test("only several slow dials that succeed extend a timeout, and only for a while", async () => {
  let nowMs = 0;
  const delay = new LinkDelay({ awake: () => nowMs });
  const dial = (ms: number, result = Promise.resolve()): Promise<unknown> => {
    const measuring = delay.measure(result);
    nowMs += ms;
    return measuring.catch(String);
  };
  await dial(2_900);
  await dial(20);
  await dial(3_000, Promise.reject(new Error("dead")));
  expect(delay.extend(3_000)).toBe(3_000);
  await dial(1_000);
  expect(delay.extend(3_000)).toBe(6_000);
  await dial(5_000);
  expect(delay.extend(3_000)).toBe(15_000);
  nowMs += 60_000;
  expect(delay.extend(3_000)).toBe(3_000);
});
