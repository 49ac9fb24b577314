import { expect, test } from "vitest";
import { runWatchSeed } from "../simulation/watch-simulation.ts";

const firstSeed = Number(process.env["TEST_SEED"] ?? 1);

test.each([0, 1, 2].map((n) => firstSeed + n))(
  "each watch delivers exactly the writes after its start, seed %i",
  async (seed) => {
    const { facts, ...outcome } = await runWatchSeed(seed);
    expect(outcome).toEqual({ ok: true, events: facts.trace.length });
    expect(facts.coverage.get("event")).toBeGreaterThan(100);
  },
);
