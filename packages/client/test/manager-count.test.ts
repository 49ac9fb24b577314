import { expect, it } from "vitest";
import { managerCountWarning } from "../src/manager-count.ts";

it.each([0, 1, 3, 5, 7])("%i managers get no warning", (count) => {
  expect(managerCountWarning(count)).toBeUndefined();
});

it.each([
  [2, "It loses its quorum if either of them fails."],
  [4, "They tolerate no more failures than 3 do."],
])("%i managers get a warning with a remedy", (count, risk) => {
  expect(managerCountWarning(count)).toContain(`has ${count} managers. ${risk} Add or remove one`);
});
