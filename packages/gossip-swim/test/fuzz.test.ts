import { expect, test } from "vitest";
import { fuzz } from "./fuzz.ts";

test("damaged packets and streams are refused or decoded, deterministically", () => {
  const { inputs, understood } = fuzz(500, 1);
  expect(understood).toBeGreaterThan(0);
  expect(understood).toBeLessThan(inputs);
});
