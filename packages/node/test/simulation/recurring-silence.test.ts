import { expect, test } from "vitest";
import { runShortageSeed } from "./shortage-simulation.ts";

// In these seeds, slow workers leave the leader without gossip for a few seconds, again and again.
test.each([436, 464])(
  "short silences do not keep a lost node's tasks for ever: seed %i",
  async (seed) => {
    const { facts, ...outcome } = await runShortageSeed(seed);
    expect(facts.coverage.has("cut during a shortage")).toBe(true);
    expect(outcome).toMatchObject({ ok: true });
  },
  120_000,
);
