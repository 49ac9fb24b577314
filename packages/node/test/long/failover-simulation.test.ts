// A few seeds of `npm run soak -- --only failover`.
import { expect, test } from "vitest";
import { runFailoverSeed } from "../simulation/failover/failover-simulation.ts";

const FIRST_SEED = Number(process.env["TEST_SEED"] ?? 1);

test("a site with automatic failover keeps its five rules", async () => {
  let failovers = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + 14; seed++) {
    const outcome = await runFailoverSeed(seed);
    if (!outcome.ok) expect.fail(`seed ${seed}: ${outcome.violation}`);
    failovers += outcome.facts.coverage.get("failover") ?? 0;
  }
  expect(failovers).toBeGreaterThan(0);
}, 600_000);
