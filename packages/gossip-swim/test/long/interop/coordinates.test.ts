// @module-tag serf
import { expect, test } from "vitest";
import { startPair } from "./pair.ts";
import { insist } from "./serf-agent.ts";

test("`serf rtt` estimates the round-trip time to our node", { timeout: 60_000 }, async () => {
  const { serf } = await startPair(undefined, "ours");
  const answer = await insist(serf, ["rtt", "w"], "Estimated w <-> s rtt: ");
  expect(Number(/rtt: ([\d.]+) ms/.exec(answer)?.[1])).toBeGreaterThan(0);
});
