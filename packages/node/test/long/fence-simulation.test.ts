// A few seeds of `npm run soak -- --only fence`.
import { VOLUME_LEASE_MS } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { runFenceSeed } from "../simulation/fence/fence-simulation.ts";
import type { Site } from "../simulation/fence/site.ts";

const FIRST_SEED = Number(process.env["TEST_SEED"] ?? 1);

test("no old task confirms a write after a new one has started", async () => {
  let failovers = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + 12; seed++) {
    const outcome = await runFenceSeed(seed);
    if (!outcome.ok) expect.fail(`seed ${seed}: ${outcome.violation}`);
    failovers += outcome.facts.coverage.get("failover") ?? 0;
  }
  expect(failovers).toBeGreaterThan(0);
}, 600_000);

function removeFence({ home }: Site): void {
  home.fences.clear();
  home.fences.apply = () => undefined;
}

function startTimerLate({ home: { fences }, swarm }: Site): void {
  const apply = fences.apply.bind(fences);
  fences.apply = (fence) => {
    const isRenewal =
      typeof fence.timer === "number" && fence.timer !== fences.fences.get(fence.volume)?.timer;
    if (isRenewal) fences.timers.set(fence.timer, swarm.nowMs + VOLUME_LEASE_MS);
    apply(fence);
  };
}

test.each([
  ["without the fence", "freeze", removeFence],
  ["with a timer that starts at the renewal", "late renewal", startTimerLate],
] as const)(
  "that check fails %s",
  async (_title, loss, sabotage) => {
    let violation: string | undefined;
    for (let seed = 1; seed <= 200 && violation === undefined; seed++) {
      const outcome = await runFenceSeed(seed, { loss, sabotage });
      if (!outcome.ok) violation = outcome.violation;
    }
    expect(violation).toContain("confirms a write");
  },
  600_000,
);
