import { expect, it } from "vitest";
import { createMonotonicClock } from "../../src/system/clock.ts";

it("counts the time while the machine was suspended", () => {
  let awakeMs = 5_000;
  let uptimeMs = 900_000;
  const now = createMonotonicClock(
    () => awakeMs,
    () => uptimeMs,
  );
  expect(now()).toBe(5_000);
  uptimeMs += 3_600_000;
  awakeMs += 1_000;
  uptimeMs += 1_000;
  expect(now()).toBe(3_606_000);
  awakeMs += 10;
  expect(now()).toBe(3_606_010);
});
