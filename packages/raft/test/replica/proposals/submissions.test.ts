import { describe, expect, expectTypeOf, it } from "vitest";
import { FORWARD_PROTOCOL, type RaftNodeError } from "../../../src/index.ts";
import { openSession, withSessions } from "../../../src/sessions/index.ts";
import { createTestCluster, type TestClusterOptions } from "../../../src/testing/index.ts";
import { Register, text } from "../../register.ts";

/** A group whose follower already has a connection for forwarding. */
async function start(options: Partial<TestClusterOptions<Register>> = {}) {
  const network = { latencyMs: [1, 1] } as const;
  const stateMachine = () => new Register();
  const cluster = await createTestCluster({ seed: 1, network, stateMachine, ...options });
  const leader = await cluster.elected();
  const [follower, other] = cluster.members.filter((member) => member !== leader);
  await cluster.settle(follower!.node.submit(text("first")));
  const failure = (call: Promise<unknown>) =>
    cluster.settle(call).then(
      () => expect.unreachable(),
      (error: unknown) => error as RaftNodeError,
    );
  const dispose = () => cluster[Symbol.asyncDispose]();
  return {
    cluster,
    leader,
    follower: follower!,
    other: other!,
    failure,
    [Symbol.asyncDispose]: dispose,
  };
}

describe("submit", () => {
  it("waits for a leader, and resolves on each member with its own typed result", async () => {
    await using cluster = await createTestCluster({ seed: 1, stateMachine: () => new Register() });
    expect(cluster.leader).toBeUndefined();
    const calls = cluster.members.map(async ({ id, node, stateMachine }) => {
      const { index, result } = await node.submit(text(`from ${id}`));
      expectTypeOf(result).toEqualTypeOf<string>();
      expect(result).toBe(`from ${id}@${index}`);
      expect(stateMachine.lines).toContain(`from ${id}`);
    });
    await cluster.settle(Promise.all(calls));
    expect(cluster.leader!.stateMachine.lines).toHaveLength(3);
  });

  it("gives each of many equal proposals its own entry, whichever arrives first", async () => {
    await using group = await start({ network: { latencyMs: [0.1, 30] } });
    const { cluster, follower } = group;
    const calls = Array.from({ length: 200 }, async (_, at) => {
      await cluster.sleep(at % 50);
      return (await follower.node.submit(text("same"))).index;
    });
    expect(new Set(await cluster.settle(Promise.all(calls))).size).toBe(200);
    expect(follower.stateMachine.lines).toHaveLength(201);
  });

  it("is applied once, whenever the leader crashes", async () => {
    for (let crashMs = 0; crashMs < 6; crashMs += 0.5) {
      await using group = await start();
      const { cluster, leader, follower } = group;
      const call = follower.node.submit(text("a"));
      await cluster.advance(crashMs);
      cluster.crash(leader.id);
      await cluster.settle(call);
      await cluster.advance(2_000);
      expect(follower.stateMachine.lines).toEqual(["first", "a"]);
    }
  });

  it("reports an unknown outcome if the entry was committed but the answer is lost", async () => {
    await using group = await start();
    const { cluster, leader, follower, other, failure } = group;
    cluster.network.cut(leader.id, follower.id);
    const call = failure(follower.node.submit(text("a")));
    void cluster.sleep(50).then(() => cluster.crash(leader.id));
    expect(await call).toMatchObject({ code: "leadership-lost", outcome: "unknown" });
    await cluster.advance(2_000);
    expect(other.stateMachine.lines).toEqual(["first", "a"]);
  });

  it("does not apply a request that reaches the old leader late, after it leads again", async () => {
    await using group = await start();
    const { cluster, leader, follower, other } = group;
    cluster.network.slow(follower.id, leader.id, [3_000, 3_000]);
    const call = follower.node.submit(text("a"));
    await cluster.settle(leader.node.transferLeadership(other.id));
    await cluster.settle(call);
    await cluster.settle(other.node.transferLeadership(leader.id));
    await cluster.advance(4_000);
    expect(cluster.leader).toBe(leader);
    expect(leader.stateMachine.lines).toEqual(["first", "a"]);
  });

  it("times out as unknown with a place if the leader has it, as refused without a leader", async () => {
    await using group = await start();
    const { cluster, leader, follower, other, failure } = group;
    for (const member of [follower, other]) member.stall();
    const error = await failure(follower.node.submit(text("a"), { timeoutMs: 100 }));
    expect(error).toMatchObject({ code: "timeout", outcome: "unknown" });
    for (const member of [follower, other]) member.release();
    expect(await cluster.settle(follower.node.outcomeOf(error.place!))).toBe("applied");

    for (const { id } of [leader, other]) cluster.crash(id);
    await cluster.until(() => follower.node.status().leader === undefined);
    expect(await failure(follower.node.submit(text("b")))).toMatchObject({
      code: "timeout",
      outcome: "refused",
    });
  });

  it("is refused when this member or the leader has too many proposals", async () => {
    await using group = await start({ limits: { pendingProposalsMax: 1 } });
    const { leader, follower, failure } = group;
    const overloaded = { code: "overloaded", outcome: "refused" };
    leader.stateMachine.gate = new Promise(() => undefined);
    leader.node.propose(text("a")).catch(() => undefined);
    const forwarded = follower.node.submit(text("b"));
    await expect(follower.node.submit(text("c"))).rejects.toMatchObject(overloaded);
    expect(await failure(forwarded)).toMatchObject(overloaded);
  });

  it("is refused and names the leader if that does not know the protocol", async () => {
    await using group = await start();
    const { cluster, follower, other, failure } = group;
    const accept = other.node.accept.bind(other.node);
    other.node.accept = (connection) => {
      if (connection.protocol === FORWARD_PROTOCOL) Object.assign(connection, { protocol: "x/1" });
      accept(connection);
    };
    await cluster.settle(follower.node.transferLeadership(other.id));
    const error = await failure(follower.node.submit(text("a")));
    expect(error).toMatchObject({ code: "timeout", outcome: "refused", leader: other.id });
    expect(error.message).toContain("not accept raft-forward/1");
    expect(other.stateMachine.lines).toEqual(["first"]);
  });

  it("carries the commands of a session", async () => {
    const stateMachine = () => withSessions(new Register());
    await using cluster = await createTestCluster({ seed: 1, stateMachine });
    const { node } = cluster.member(((await cluster.elected()).id % 3) + 1);
    const anywhere = { propose: node.submit.bind(node) };
    const command = (await cluster.settle(openSession(anywhere))).command(text("a"));
    expect(await cluster.settle(command.propose(anywhere))).toBe("a@4");
    expect(await cluster.settle(command.propose(anywhere))).toBe("a@4");
  });
});
