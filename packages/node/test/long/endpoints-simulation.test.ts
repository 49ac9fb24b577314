import { expect, test } from "vitest";
import { runEndpointsSeed } from "../simulation/endpoints-simulation.ts";

test.each([1, 2])("each node's rules equal those computed from scratch: seed %i", async (seed) => {
  const { facts: _, ...outcome } = await runEndpointsSeed(seed);
  expect(outcome).toMatchObject({ ok: true });
});
