import { expect, test } from "vitest";
import { Intents } from "../../../src/serf/core/intents.ts";
import { intentRetentionMs, intentsMax } from "../../../src/serf/core/limits.ts";

const leave = (name: string, time: number) =>
  ({ type: "leave", name, time, prune: false }) as const;

test("the latest intent of an unknown member is kept for a while", () => {
  const intents = new Intents();
  expect([3, 3, 2, 5].map((time) => intents.put(leave("b", time), 0))).toEqual([
    true,
    false,
    false,
    true,
  ]);
  intents.put(leave("c", 1), 10);
  expect(intents.take("b", intentRetentionMs - 1)).toEqual(leave("b", 5));
  expect(intents.take("b", intentRetentionMs - 1)).toBeUndefined();
  expect(intents.take("c", intentRetentionMs + 10)).toBeUndefined();
});

test("intents of unknown members beyond the limit are ignored, so that their gossip ends", () => {
  const intents = new Intents();
  for (let n = 0; n < intentsMax; n += 1) intents.put(leave(`${n}`, 1), 0);
  expect(intents.put(leave("b", 1), 0)).toBe(false);
  expect(intents.put(leave("0", 2), 0)).toBe(true);
  expect(intents.put(leave("b", 1), intentRetentionMs)).toBe(true);
});
