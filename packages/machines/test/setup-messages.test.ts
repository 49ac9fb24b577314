import { expect, it } from "vitest";
import { wasRemoved } from "../src/setup-messages.ts";

it.each([
  [{ Error: "other words", ErrorReason: "removed" }, true],
  [{ Error: "The swarm does not have a leader." }, false],
] as const)("knows whether a node was removed: %j", (swarm, expected) => {
  expect(wasRemoved(swarm)).toBe(expected);
});
