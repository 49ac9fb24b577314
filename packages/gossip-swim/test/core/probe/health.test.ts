import { expect, test } from "vitest";
import { LocalHealth } from "../../../src/core/probe/health.ts";

test("the score stays within its bounds, and the factor is one more", () => {
  const health = new LocalHealth(8);
  health.improve();
  expect([health.score, health.factor]).toEqual([0, 1]);
  health.worsen(20);
  expect([health.score, health.factor]).toEqual([7, 8]);
  health.improve();
  expect(health.score).toBe(6);
});
