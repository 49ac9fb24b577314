import { runSeeds } from "@waggle/simkit";
import { expect, test } from "vitest";
import { runSwimSeed, traceSwimSeed } from "../simulation/swim-simulation.ts";

test("200 seeds: joins converge, no healthy member is declared dead, partitions and restarts heal", () => {
  const summary = runSeeds({ name: "swim", run: runSwimSeed, firstSeed: 1, count: 200 });
  expect(summary.failures).toEqual([]);
  expect(summary.runs).toBe(200);
}, 120_000);

test("the same seed gives an identical history", () => {
  for (const seed of [3, 17]) expect(traceSwimSeed(seed)).toEqual(traceSwimSeed(seed));
  expect(traceSwimSeed(3)).not.toEqual(traceSwimSeed(17));
});
