import type { ConfState } from "../../../src/index.ts";
import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/index.ts";
import { createTestCluster } from "../../../src/testing/index.ts";
import { Cluster } from "../../cluster.ts";
import { Register, text } from "../../register.ts";

describe("membership changes", () => {
  it("grow a group from one to three, and deliver each member's context", async () => {
    await using cluster = await Cluster.start([1]);
    const { node, register } = await cluster.elect();
    await cluster.finish(node.propose(text("a")));
    for (const id of [2, 3]) {
      const joined = await cluster.add(id);
      const { voters } = await cluster.finish(node.addMember(nodeId(id), text(`address ${id}`)));
      expect(voters).toContain(id);
      await cluster.until(() => joined.node.status().applied >= node.status().applied);
      expect(joined.register.lines).toEqual(register.lines);
    }
    await cluster.elect([1, 2, 3]);
    const changes = cluster.get(2).events.filter((event) => event.type === "members");
    const contexts = changes.map(({ change }) => new TextDecoder().decode(change?.context));
    expect(contexts).toContain("address 3");
    const again = await cluster.finish(node.addMember(nodeId(3), text("again")));
    expect(again.voters).toEqual([1, 2, 3]);
  });

  it("remove members and inform them", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    const gone = [...cluster.members.values()].find((member) => member.node !== node)!;
    const { voters } = await cluster.finish(node.removeMember(gone.node.id));
    expect(voters).not.toContain(gone.node.id);
    await cluster.until(() => gone.events.some(({ type }) => type === "removed"));
    await cluster.finish(node.propose(text("a")));
    expect((await cluster.finish(node.removeMember(gone.node.id))).voters).toEqual(voters);
  });

  it("refuse a removal that would lose the quorum", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    const [dead, living] = [1, 2, 3].filter((id) => id !== node.id);
    await cluster.crash(dead!);
    await cluster.pass(2_000);
    const call = node.removeMember(nodeId(living!));
    await expect(cluster.finish(call)).rejects.toMatchObject({
      code: "quorum-at-risk",
      outcome: "refused",
    });
    await expect(cluster.finish(call)).rejects.toThrow("1 of 2 voters are alive");
    const { voters } = await cluster.finish(node.removeMember(nodeId(dead!)));
    expect(voters).toHaveLength(2);
  });

  it("refuse a removal without a quorum of the present members, and on a follower", async () => {
    await using cluster = await Cluster.start([1, 2], {
      core: { checkQuorum: false },
      forwardMemberChanges: false,
    });
    const { node } = await cluster.elect();
    const other = nodeId(3 - node.id);
    const leader = node.id;
    await expect(cluster.get(other).node.removeMember(leader)).rejects.toMatchObject({
      code: "not-leader",
      leader,
    });
    await cluster.crash(other);
    await cluster.pass(2_000);
    await expect(node.removeMember(other)).rejects.toThrow(
      "1 of 2 voters are alive now; 2 are needed",
    );
  });

  it("demote one of two voters only if it does not lead, and never the last", async () => {
    await using cluster = await Cluster.start([1, 2]);
    const { node } = await cluster.elect();
    await expect(node.demoteMember(node.id)).rejects.toThrow("transfer leadership first");
    const next = await cluster.finish(node.transferLeadership());
    expect((await cluster.finish(node.demoteMember(node.id))).voters).toEqual([next]);
    await expect(cluster.finish(node.demoteMember(next))).rejects.toThrow("the last voter");
  });

  it("run one after the other when they are requested together", async () => {
    await using cluster = await Cluster.start([1]);
    const { node } = await cluster.elect();
    await cluster.add(2);
    await cluster.add(3);
    const calls = [2, 3].map((id) => node.addMember(nodeId(id), text("")));
    await cluster.finish(Promise.all(calls));
    expect(node.status().core.confState.voters).toEqual([1, 2, 3]);
  });

  it("are refused on a follower that does not forward, even if they would change nothing", async () => {
    await using cluster = await Cluster.start([1, 2, 3], { forwardMemberChanges: false });
    const leader = (await cluster.elect()).node.id;
    const { node } = cluster.get([1, 2, 3].find((id) => id !== leader)!);
    const calls = [
      node.removeMember(nodeId(9)),
      node.addLearner(leader, text("")),
      node.promoteMember(leader),
      node.replaceMember(nodeId(9), { id: leader, context: text("") }),
    ];
    for (const call of calls) {
      await expect(call).rejects.toMatchObject({ code: "not-leader", leader });
    }
  });

  it("start from the last leader's changes, even if the new leader has not applied them yet", async () => {
    await using cluster = await createTestCluster({ seed: 5, stateMachine: () => new Register() });
    const first = await cluster.elected();
    const others = cluster.members.filter((member) => member !== first);
    // It dies with the news that the addition is committed.
    first.node.subscribe(({ type }) => {
      if (type === "members") for (const { id } of others) cluster.network.cut(first.id, id);
    });
    await cluster.settle(first.node.addLearner(nodeId(4), text("")));
    const removals: Promise<ConfState>[] = [];
    for (const { node } of others) {
      expect(node.status().core.confState.learners).toEqual([]);
      node.subscribe((event) => {
        const leads = event.type === "role" && event.role === "leader";
        if (leads) removals.push(node.removeMember(nodeId(4)));
      });
    }
    cluster.crash(first.id);
    const { node } = await cluster.elected();
    await cluster.settle(Promise.all(removals));
    expect(removals).toHaveLength(1);
    expect(node.status().core.confState).toMatchObject({ voters: [1, 2, 3], learners: [] });
  });
});
