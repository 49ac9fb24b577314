import { expect, test } from "vitest";
import { acts } from "../simulation/acts.ts";
import { runStartStoreSeed } from "../simulation/operator-simulation.ts";

const SEEDS = 30;
const REPLAY = "npm run soak -- --only start-store --replay";

test(`${SEEDS} seeds: one group, with all writes, whatever the operator does`, async () => {
  const failures: string[] = [];
  const coverage = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const result = await runStartStoreSeed(seed);
    for (const what of result.facts.coverage.keys()) coverage.add(what);
    if (!result.ok) failures.push(`${REPLAY} ${seed}: ${result.violation}`);
  }
  expect(failures).toEqual([]);
  expect(Object.keys(acts).filter((name) => !coverage.has(name))).toEqual([]);
}, 360_000);

test("a seed gives the same events twice", async () => {
  const [first, second] = [await runStartStoreSeed(1), await runStartStoreSeed(1)];
  expect(second.facts.trace).toEqual(first.facts.trace);
}, 120_000);
