import { expect, test } from "vitest";
import { runLeaseSeed } from "../simulation/lease-simulation.ts";

const firstSeed = Number(process.env["TEST_SEED"] ?? 1);
const CRASH_DURING_SNAPSHOT_SEED = 859;

test.each([...[0, 1, 2, 3].map((n) => firstSeed + n), CRASH_DURING_SNAPSHOT_SEED])(
  "locks and leases keep their promises under random faults, seed %i",
  async (seed) => {
    const { facts, ...outcome } = await runLeaseSeed(seed);
    expect(outcome).toMatchObject({ ok: true });
    expect(facts.coverage.get("lock won")).toBeGreaterThan(1);
  },
);
