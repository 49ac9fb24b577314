import { describe, expect, it } from "vitest";
import { createTestCluster } from "../../src/testing/index.ts";
import { Register, text } from "../register.ts";

const CRASHES = 30;

/**
 * A member alone that writes and loses power, at another moment each time; what it held and what it
 * had acknowledged.
 */
async function livesOf(intervalEntries: number) {
  await using cluster = await createTestCluster({
    seed: intervalEntries,
    members: 1,
    stateMachine: () => new Register(),
    snapshots: { intervalEntries, trailingEntries: 0 },
  });
  const [member] = cluster.members;
  const acknowledged: string[] = [];
  for (let life = 0; life < CRASHES; life += 1) {
    const { node } = await cluster.elected();
    for (let at = 0; at < 5; at += 1) {
      const line = `${life}.${at}`;
      node.propose(text(line)).then(
        () => acknowledged.push(line),
        () => undefined,
      );
      await cluster.advance(0.1 * life);
    }
    cluster.crash(1);
    await cluster.start(1);
  }
  await cluster.elected();
  const { lines, restoredAt } = member!.stateMachine;
  return { lines, restoredAt, acknowledged };
}

describe("a single member that loses power", () => {
  it("has acknowledged only durable entries (etcd-io/etcd 14370)", async () => {
    const { lines, acknowledged } = await livesOf(10_000);
    expect(acknowledged.length).toBeGreaterThan(CRASHES);
    expect(acknowledged.filter((line) => !lines.includes(line))).toEqual([]);
  });

  it("restarts from a snapshot and its exact log position, and applies no entry twice (etcd-io/etcd 11651, 13766)", async () => {
    const { lines, restoredAt, acknowledged } = await livesOf(3);
    expect(restoredAt).toHaveLength(1);
    expect(lines).toEqual([...new Set(lines)]);
    expect(acknowledged.filter((line) => !lines.includes(line))).toEqual([]);
  });
});

it("a group that loses power before its first election still knows its members (etcd-io/raft 370)", async () => {
  await using cluster = await createTestCluster({ seed: 1, stateMachine: () => new Register() });
  for (const { id } of cluster.members) cluster.crash(id);
  for (const { id } of cluster.members) await cluster.start(id);
  const { node } = await cluster.elected();
  expect(node.status().core.confState.voters).toEqual([1, 2, 3]);
  expect(await cluster.settle(node.propose(text("x")))).toMatchObject({ index: 3 });
});
