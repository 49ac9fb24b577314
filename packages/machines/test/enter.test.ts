import type { Client } from "@waggle/client";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Session } from "../src/session.ts";
import { joinSwarm, type JoiningMachine } from "../src/swarm/init-join.ts";

test.for([
  [21_000, 2],
  [5_000, 1],
] as const)("a join that fails after %i ms gets %i tries", async ([ms, tries]) => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const join = vi.fn(() => {
    vi.advanceTimersByTime(ms);
    throw new Error("the connection broke");
  });
  const client = {
    info: () => ({ Swarm: { LocalNodeState: "inactive" } }),
    nodes: { list: () => [] },
    swarm: { join, inspect: () => ({ JoinTokens: {}, DataPathPort: 4789 }) },
  } as unknown as Client;
  const session = { say: vi.fn() } as unknown as Session;
  const joined = joinSwarm({ client, addresses: {} } as JoiningMachine, client, session);
  await expect(joined).rejects.toThrow("the connection broke\nThe machine has not joined.");
  expect(join).toHaveBeenCalledTimes(tries);
});
