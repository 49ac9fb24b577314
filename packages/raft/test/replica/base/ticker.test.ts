import { expect, test, vi } from "vitest";
import { nodeId } from "../../../src/index.ts";
import { IDLE_AFTER_MS } from "../../../src/limits.ts";
import { Cluster } from "../../cluster.ts";

/** Resolves when the members have had no work for long enough to become idle. */
async function startIdle(ids: readonly number[]) {
  const cluster = await Cluster.start(ids);
  const { node } = await cluster.elect();
  await cluster.finish(node.propose(Uint8Array.of(1)));
  await cluster.pass(IDLE_AFTER_MS + 500);
  const timersIn = async (ms: number): Promise<number> => {
    const spy = vi.spyOn(cluster.clock, "setTimer");
    await cluster.pass(ms);
    const { length } = spy.mock.calls;
    spy.mockRestore();
    return length;
  };
  return { cluster, node, timersIn };
}

test("the only member does not tick while it only serves reads", async () => {
  const { cluster, node, timersIn } = await startIdle([1]);
  await using _ = cluster;
  const { applied } = node.status().core;
  await expect(node.read()).resolves.toBe(applied);
  expect(await timersIn(5_000)).toBe(0);
});

test("a proposal ends the rest", async () => {
  const { cluster, node, timersIn } = await startIdle([1]);
  await using _ = cluster;
  await cluster.finish(node.propose(Uint8Array.of(2)));
  expect(await timersIn(1_000)).toBeGreaterThanOrEqual(20);
});

test("a member that joins an idle one gets heartbeats from then on", async () => {
  const { cluster, node } = await startIdle([1]);
  await using _ = cluster;
  const joined = await cluster.add(2);
  await cluster.finish(node.addMember(nodeId(2)));
  const { term } = node.status().core;
  await cluster.pass(IDLE_AFTER_MS + 3_000);
  expect(joined.node.status()).toMatchObject({ leader: 1, core: { term } });
});
