// A few seeds of `npm run soak -- --only history`.
import { expect, test } from "vitest";
import { runHistorySeed } from "../simulation/history/history-simulation.ts";

const FIRST_SEED = Number(process.env["TEST_SEED"] ?? 1);
const SEEDS = 30;

/** A swarm that refuses everything must not pass. */
const OUTCOMES = [
  "deploy a migration succeeded",
  "deploy a variable succeeded",
  "deploy a flaw was rolled back",
  "rollback succeeded",
  "rollback with data succeeded",
  "rollback with data was refused",
  "undo succeeded",
  "job run succeeded",
  "run succeeded",
  "restore succeeded",
  "move succeeded",
  "failover succeeded",
  "drain succeeded",
  "removal succeeded",
];

test("random commands leave the data that the model names", async () => {
  const seen = new Set<string>();
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const outcome = await runHistorySeed(seed);
    if (!outcome.ok) expect.fail(outcome.violation);
    for (const each of outcome.facts.coverage.keys()) seen.add(each);
  }
  expect(OUTCOMES.filter((each) => !seen.has(each))).toEqual([]);
}, 600_000);

test.each([
  [47, "a node joins during a copy to the volume's own node"],
  [535, "the target of a rollback leaves the history"],
  [938, "a restore interrupts the first copy into a store"],
  [1601, "a copy arrives while a failover begins"],
])("seed %i, in which %s", async (seed) => {
  const outcome = await runHistorySeed(seed);
  expect(outcome.ok || outcome.violation).toBe(true);
});
