import { expect, it } from "vitest";
import { Cluster, hostOf } from "../../cluster.ts";
import { text } from "../../register.ts";

it("a follower that has missed an election reports the same leader in its new term", async () => {
  await using cluster = await Cluster.start([1, 2, 3]);
  const leader = await cluster.elect();
  const [other, absent] = [...cluster.members.values()].filter((each) => each !== leader);
  await cluster.finish(absent!.node.submit(text("first")));
  absent!.events.length = 0;

  cluster.network.partition([[hostOf(absent!.node.id)]]);
  await cluster.finish(leader.node.transferLeadership(other!.node.id));
  await cluster.finish(other!.node.submit(text("missed")));
  await cluster.finish(other!.node.transferLeadership(leader.node.id));
  await cluster.finish(leader.node.submit(text("missed too")));
  cluster.network.heal();
  await cluster.until(() => absent!.register.lines.length === 3);

  const { id, term } = leader.node.status().core;
  expect(absent!.events.filter(({ type }) => type === "role")).toEqual([
    { type: "role", role: "follower", leader: id, term },
  ]);
});
