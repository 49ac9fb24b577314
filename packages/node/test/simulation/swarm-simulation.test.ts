import { expect, onTestFinished, test, vi } from "vitest";
import { runSwarmSeed, traceSwarmSeed } from "./swarm-simulation.ts";

test("a seed gives the same run twice, however fast the machine is", async () => {
  let realMs = 0;
  let stepMs = 0;
  const now = vi.spyOn(performance, "now").mockImplementation(() => (realMs += stepMs));
  onTestFinished(() => {
    now.mockRestore();
  });
  for (const seed of [1, 2, 3]) {
    stepMs = 0;
    const { facts } = await runSwarmSeed(seed);
    stepMs = 1_000;
    expect([seed, (await runSwarmSeed(seed)).facts.digest]).toEqual([seed, facts.digest]);
  }
  expect((await traceSwarmSeed(1)).length).toBeGreaterThan(100);
}, 120_000);
