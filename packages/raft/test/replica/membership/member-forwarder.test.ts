import { describe, expect, it, vi } from "vitest";
import { MEMBERS_PROTOCOL, nodeId } from "../../../src/index.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { Cluster } from "../../cluster.ts";
import { Register, text } from "../../register.ts";

const [four, five] = [nodeId(4), nodeId(5)];

async function start() {
  const cluster = await createTestCluster({ seed: 1, stateMachine: () => new Register() });
  const leader = (await cluster.elected()).node;
  const failureOf = (call: Promise<unknown>) =>
    cluster.settle(call.catch((error: unknown) => error));
  return { cluster, leader, failureOf, node: cluster.member((leader.id % 3) + 1).node };
}

describe("a change of members on a follower", () => {
  it("reaches the leader with its context, and resolves when the follower has applied it", async () => {
    const { cluster, node } = await start();
    for (const id of [4, 5]) await cluster.start(id);
    const contexts: unknown[] = [];
    node.subscribe((event) => event.type === "members" && contexts.push(event.change?.context));
    for (const [call, voters, learners] of [
      [() => node.addLearner(four, text("c")), [], [4]],
      [() => node.promoteMember(four), [4], []],
      [() => node.demoteMember(four), [], [4]],
      [() => node.demoteMember(four), [], [4]],
      [() => node.addMember(four), [4], []],
      [() => node.replaceMember(four, { id: five }), [5], []],
      [() => node.removeMember(five), [], []],
    ] as const) {
      const members = await cluster.settle(call());
      expect(members).toMatchObject({ voters: [1, 2, 3, ...voters], learners });
      expect(node.status().core.confState).toEqual(members);
    }
    expect(contexts[0]).toEqual(text("c"));
  });

  it.each([
    ["removeMember", "leader"],
    ["removeMember", "node"],
    ["demoteMember", "leader"],
    ["demoteMember", "node"],
  ] as const)("can be %s of the %s", async (method, who) => {
    const group = await start();
    const { cluster, node } = group;
    const { voters } = await cluster.settle(node[method](group[who].id));
    expect(voters).not.toContain(group[who].id);
    await cluster.settle(cluster.member(voters[0]!).node.submit(text("a")));
    expect(voters).toContain(cluster.leader?.id);
  });

  it("waits for the next leader, and has its refusals", async () => {
    const { cluster, leader, node, failureOf } = await start();
    cluster.crash(leader.id);
    await cluster.settle(node.addLearner(four));
    const follower = cluster.member(6 - leader.id - cluster.leader!.id).node;
    expect(await failureOf(follower.demoteMember(node.id))).toMatchObject({
      code: "quorum-at-risk",
    });
    expect(await failureOf(follower.demoteMember(five))).toMatchObject({
      code: "unsupported-change",
    });
    expect(await failureOf(follower.promoteMember(four))).toMatchObject({ progress: { node: 4 } });
  });

  it("does not push out the follower's other connections when there are many", async () => {
    const { cluster, node } = await start();
    const calls = Array.from({ length: 12 }, (_, at) => node.addLearner(nodeId(10 + at)));
    await cluster.settle(Promise.all(calls));
    expect(node.status().core.confState.learners).toHaveLength(12);
  });

  it.each(["aborted", "leadership-lost"])("is not continued after %s", async (code) => {
    const { cluster, leader, node, failureOf } = await start();
    const caller = new AbortController();
    const call = node.addMember(four, undefined, caller);
    await cluster.advance(200);
    if (code === "aborted") caller.abort();
    else cluster.partition([leader.id]);
    expect(await failureOf(call)).toMatchObject({ code, outcome: "unknown" });
    await cluster.start(4);
    await cluster.advance(3_000);
    expect(node.status().core.confState.learners).toEqual([4]);
  });

  it("names a leader that closes the connection", async () => {
    const { leader, node, failureOf } = await start();
    const accept = leader.accept.bind(leader);
    vi.spyOn(leader, "accept").mockImplementation((connection) => {
      if (connection.protocol === MEMBERS_PROTOCOL) connection.destroy();
      else accept(connection);
    });
    expect(await failureOf(node.addMember(four))).toMatchObject({
      code: "not-leader",
      outcome: "refused",
      leader: leader.id,
    });
  });

  it("is refused at once in a program that routes connections itself", async () => {
    const transport = { dial: () => Promise.reject(new Error("no route")) };
    await using cluster = await Cluster.start([1, 2], { transport });
    await expect(cluster.get(1).node.addMember(four)).rejects.toMatchObject({ code: "not-leader" });
  });
});
