import { expect, test } from "vitest";
import { acts } from "../simulation/operator/acts.ts";
import { runOperatorSeed } from "../simulation/operator/operator-simulation.ts";

const SEEDS = 50;
const REPLAY = "npm run soak -- --only operator --replay";
const EXPECTED_COVERAGE = [
  ...Object.keys(acts),
  "add a member of the old group: unsupported-change",
  "add an old id: unsupported-change",
  "remove: done",
  "replace: done",
  "stopped: log-lost",
  "stopped: wrong-store",
];

test(`${SEEDS} seeds: each act of an operator is refused, or loses nothing`, async () => {
  const failures: string[] = [];
  const coverage = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const result = await runOperatorSeed(seed);
    for (const what of result.facts.coverage.keys()) coverage.add(what);
    if (!result.ok) failures.push(`${REPLAY} ${seed}: ${result.violation}`);
  }
  expect(failures).toEqual([]);
  expect(EXPECTED_COVERAGE.filter((name) => !coverage.has(name))).toEqual([]);
}, 360_000);

test("a seed gives the same events twice, although group ids are random", async () => {
  for (const seed of [1, 2, 3]) {
    const [first, second] = [await runOperatorSeed(seed), await runOperatorSeed(seed)];
    expect(second.facts.trace).toEqual(first.facts.trace);
  }
}, 120_000);
