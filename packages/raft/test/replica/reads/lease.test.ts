import type { Message } from "@waggle/raft-core";
import { describe, expect, it } from "vitest";
import { Lease, type LeaseDependencies } from "../../../src/replica/reads/lease.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { Register, text } from "../../register.ts";
import { VirtualClock } from "../../virtual-clock.ts";

/** A group whose leader has just got a lease. */
async function start(members = 3) {
  const core = { readMode: "lease" } as const;
  const cluster = await createTestCluster({
    seed: 1,
    members,
    core,
    stateMachine: () => new Register(),
  });
  const leader = await cluster.elected();
  await cluster.settle(leader.node.read());
  const expectNoRead = () =>
    expect(cluster.settle(leader.node.read({ timeoutMs: 100 }))).rejects.toMatchObject({
      code: "timeout",
    });
  return { cluster, leader, expectNoRead, follower: cluster.member((leader.id % members) + 1) };
}

describe("a lease", () => {
  it("serves the leader and a follower without a quorum, until it ends", async () => {
    const { cluster, leader, follower, expectNoRead } = await start(5);
    const { index } = await cluster.settle(leader.node.submit(text("a")));
    cluster.partition([leader.id, follower.id]);
    for (const { node } of [leader, follower]) {
      expect(await cluster.settle(node.read())).toBe(index);
    }
    await cluster.advance(225);
    await expectNoRead();
  });

  it("ends while the leader is frozen, also if answers wait for it", async () => {
    const { cluster, leader, follower } = await start();
    await cluster.advance(150);
    await cluster.settle(leader.node.read());
    leader.freeze();
    await cluster.until(() => cluster.leader !== leader);
    const { index } = await cluster.settle(follower.node.submit(text("a")));
    leader.thaw();
    const reads = [0, 0.1, 1, 2].map((ms) => cluster.sleep(ms).then(() => leader.node.read()));
    const indexes = await cluster.settle(Promise.all([leader.node.read(), ...reads]));
    expect(Math.min(...indexes)).toBe(index);
  });

  it("ends with a transfer whose result the leader does not hear", async () => {
    const { cluster, leader, follower, expectNoRead } = await start();
    for (const { id } of cluster.members) cluster.network.cut(id, leader.id);
    leader.node.transferLeadership(follower.id).catch(() => undefined);
    await cluster.until(() => cluster.leader === follower, { timeoutMs: 100 });
    await expectNoRead();
  });

  it("is not given after a failed transfer, whose request may still arrive", async () => {
    const { cluster, leader, follower, expectNoRead } = await start();
    follower.freeze();
    await expect(cluster.settle(leader.node.transferLeadership(follower.id))).rejects.toThrow(
      "did not become",
    );
    await cluster.settle(leader.node.read());
    cluster.partition([leader.id]);
    await expectNoRead();
  });

  it("ends with a change of members", async () => {
    const { cluster, leader, follower, expectNoRead } = await start();
    await cluster.settle(leader.node.removeMember(follower.id));
    cluster.partition([leader.id]);
    await expectNoRead();
  });

  it("keeps a member from voting after its start, and after a heartbeat", () => {
    const clock = new VirtualClock();
    const options: LeaseDependencies["options"] = { clock, electionTicks: 10, tickMs: 50 };
    const lease = new Lease({ options } as LeaseDependencies);
    const ignoresVote = () => lease.intercept({ type: "vote", transfer: false } as Message);
    expect(ignoresVote()).toBe(true);
    clock.advance(450);
    expect(ignoresVote()).toBe(false);
    lease.intercept({ type: "heartbeat" } as Message);
    expect(ignoresVote()).toBe(true);
  });
});
