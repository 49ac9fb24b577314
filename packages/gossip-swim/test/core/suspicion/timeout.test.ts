import { expect, test } from "vitest";
import { suspicionBounds, suspicionTimeoutMs } from "../../../src/core/suspicion/timeout.ts";
import { profileConfig } from "../../../src/index.ts";

test("the time falls with the logarithm of the confirmations (Lifeguard, section IV-B)", () => {
  const bounds = { minMs: 2000, maxMs: 30_000, confirmationsMax: 3 };
  const times = [0, 1, 2, 3, 9].map((count) => suspicionTimeoutMs(bounds, count));
  expect(times).toEqual([30_000, 16_000, 7810, 2000, 2000]);
});

test("the bounds grow with the logarithm of the cluster size, and equal memberlist's in its profile", () => {
  const [lan, memberlist] = [profileConfig("lan"), profileConfig("memberlist")];
  expect(suspicionBounds(5, lan)).toEqual({ minMs: 4800, maxMs: 19_200, confirmationsMax: 2 });
  expect(suspicionBounds(10_000, lan)).toMatchObject({ minMs: 6000, maxMs: 24_000 });
  const seconds = [5, 100, 1000, 10_000].map((n) => {
    const { minMs, maxMs } = suspicionBounds(n, memberlist);
    return [minMs / 1000, maxMs / 1000];
  });
  expect(seconds).toEqual([
    [4, 24],
    [8, 48],
    [12, 72],
    [16, 96],
  ]);
});

test("the minimum timeout applies at once if no member can confirm", () => {
  const bounds = suspicionBounds(3, profileConfig("lan"));
  expect(bounds).toEqual({ minMs: 4800, maxMs: 4800, confirmationsMax: 0 });
  expect(suspicionTimeoutMs(bounds, 0)).toBe(4800);
});
