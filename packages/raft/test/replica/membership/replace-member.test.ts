import type { ConfState } from "../../../src/index.ts";
import { describe, expect, it } from "vitest";
import { nodeId } from "../../../src/index.ts";
import { Cluster, type Member } from "../../cluster.ts";
import { text } from "../../register.ts";

const four = { id: nodeId(4), context: text("here") };

/** Of three members one leads, and another dies. */
async function loseOne(cluster: Cluster) {
  const leader = await cluster.elect();
  const dead = nodeId([1, 2, 3].find((id) => id !== leader.node.id)!);
  const other = [1, 2, 3].find((id) => id !== leader.node.id && id !== dead)!;
  await cluster.crash(dead);
  return { leader, dead, other };
}

function confStates({ events }: Member): readonly ConfState[] {
  return events.flatMap((event) => (event.type === "members" ? [event.confState] : []));
}

describe("replaceMember", () => {
  it("replaces a dead voter, and the number of voters never changes", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { leader, dead, other } = await loseOne(cluster);
    const joined = await cluster.add(4);
    const { voters } = await cluster.finish(leader.node.replaceMember(dead, four));
    expect(voters).toEqual([leader.node.id, other, 4].sort());
    const steps = confStates(leader);
    expect(steps).toHaveLength(3);
    for (const each of steps) expect(each.voters).toHaveLength(3);
    expect(steps[1]).toMatchObject({ votersOutgoing: [1, 2, 3], learners: [] });
    const told = joined.events.flatMap((event) => {
      if (event.type !== "members" || event.change === undefined) return [];
      return [new TextDecoder().decode(event.change.context)];
    });
    expect(told).toContain("here");
    // With another one dead, the new one is needed.
    await cluster.crash(other);
    await cluster.finish(leader.node.propose(text("a")));
  });

  it("is refused without a quorum, names the numbers, and changes nothing", async () => {
    await using cluster = await Cluster.start([1, 2, 3], { core: { checkQuorum: false } });
    const { leader, dead, other } = await loseOne(cluster);
    await cluster.add(4);
    await cluster.crash(other);
    await cluster.pass(2_000);
    const call = leader.node.replaceMember(dead, four);
    await expect(call).rejects.toMatchObject({ code: "quorum-at-risk", outcome: "refused" });
    await expect(call).rejects.toThrow("1 of 3 voters are alive now; 2 are needed");
    expect(leader.node.status().core).toMatchObject({ confState: { learners: [] } });
  });

  it("is refused if it would change the number of voters", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    const other = nodeId([1, 2, 3].find((id) => id !== node.id)!);
    const code = "unsupported-change";
    await expect(node.replaceMember(nodeId(9), four)).rejects.toMatchObject({ code });
    const by = { id: node.id, context: text("") };
    await expect(node.replaceMember(other, by)).rejects.toMatchObject({ code });
    expect(node.status().core.confState).toMatchObject({ voters: [1, 2, 3], learners: [] });
  });

  it("continues on the next leader", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { leader, dead, other } = await loseOne(cluster);
    const call = leader.node.replaceMember(dead, four);
    await cluster.until(() =>
      cluster.get(other).node.status().core.confState.learners.includes(four.id),
    );
    const given = expect(call).rejects.toMatchObject({ code: "not-leader" });
    await cluster.finish(leader.node.transferLeadership());
    await cluster.finish(given);
    await cluster.add(4);
    const { node } = await cluster.elect([1, 2, 3].filter((id) => id !== dead));
    const { voters } = await cluster.finish(node.replaceMember(dead, four));
    expect(voters).not.toContain(dead);
    expect(voters).toContain(four.id);
    expect(await node.replaceMember(dead, four)).toMatchObject({ voters });
  });

  it("is completed by the next leader when the leader fails in the joint configuration", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { leader, dead, other } = await loseOne(cluster);
    await cluster.add(4);
    const call = leader.node.replaceMember(dead, four);
    call.catch(() => undefined);
    await cluster.until(() =>
      confStates(leader).some(({ votersOutgoing }) => votersOutgoing.length > 0),
    );
    await cluster.crash(leader.node.id);
    const back = await cluster.add(leader.node.id);
    const next = await cluster.elect();
    const { voters } = await cluster.finish(next.node.replaceMember(dead, four));
    expect(voters).toEqual([leader.node.id, other, 4].sort());
    await cluster.until(() => back.node.status().core.confState.votersOutgoing.length === 0);
  });

  it("can replace the leader, which then steps down", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    await cluster.add(4);
    const { voters } = await cluster.finish(node.replaceMember(node.id, four));
    expect(voters).toHaveLength(3);
    expect(voters).not.toContain(node.id);
    const next = await cluster.elect([...voters]);
    await cluster.finish(next.node.propose(text("a")));
  });
});
