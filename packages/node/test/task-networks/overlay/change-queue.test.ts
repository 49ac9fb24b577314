import { HostNetworkError, type NetworkChange, type NetworkState } from "@waggle/host-network";
import { describe, expect, it } from "vitest";
import { ChangeQueue } from "../../../src/task-networks/overlay/change-queue.ts";

const removal = (...remove: string[]): NetworkChange => ({ networks: { remove } });
const empty: NetworkState = { networks: [], members: [], services: [] };

/** Records what was applied. `refuse` contains the errors of the next calls. */
function setup() {
  const applied: (readonly string[] | "all")[] = [];
  const refuse: Error[] = [];
  const errors: unknown[] = [];
  const record = (entry: (typeof applied)[number]): Promise<void> => {
    const error = refuse.shift();
    if (error !== undefined) return Promise.reject(error);
    applied.push(entry);
    return Promise.resolve();
  };
  const host = {
    apply: ({ networks }: NetworkChange) => record(networks?.remove ?? []),
    replaceAll: () => record("all"),
  };
  const queue = new ChangeQueue(host, (error) => errors.push(error));
  return { queue, applied, refuse, errors };
}

const incomplete = new HostNetworkError("incomplete", "no memory");

describe("the queue of network changes", () => {
  it("applies at once what arrives together", async () => {
    const { queue, applied } = setup();
    queue.apply(removal("a"));
    queue.apply(removal("b"));
    await queue.applied;
    queue.apply(removal("c"));
    await queue.applied;
    expect(applied).toEqual([["a", "b"], ["c"]]);
  });

  it("applies the change after a complete state that failed in part", async () => {
    const { queue, applied, refuse, errors } = setup();
    refuse.push(incomplete);
    queue.replaceAll(empty);
    queue.apply(removal("a"));
    await queue.applied;
    expect({ applied, errors }).toEqual({ applied: [["a"]], errors: [incomplete] });
  });

  it("does not repeat what the host network repeats itself", async () => {
    const { queue, applied, refuse } = setup();
    refuse.push(incomplete);
    queue.apply(removal("a"));
    await queue.applied;
    queue.apply(removal("b"));
    await queue.applied;
    expect(applied).toEqual([["b"]]);
  });
});

it("a task waits for two rounds at most, however fast changes arrive", async () => {
  const rounds: (() => void)[] = [];
  const apply = () => new Promise<void>((resolve) => rounds.push(resolve));
  const queue = new ChangeQueue({ apply, replaceAll: apply }, () => undefined);
  const finishRound = async (): Promise<void> => {
    for (let at = 0; at < 10; at++) queue.apply({ members: { remove: [`m${at}`] } });
    rounds.shift()?.();
    await new Promise(setImmediate);
  };
  for (let round = 0; round < 5; round++) await finishRound();
  let isApplied = false;
  void queue.applied.then(() => (isApplied = true));
  await finishRound();
  await finishRound();
  expect(isApplied).toBe(true);
});
