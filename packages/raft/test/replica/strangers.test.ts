import { expect, it } from "vitest";
import { nodeId } from "../../src/index.ts";
import { Cluster } from "../cluster.ts";
import { text } from "../register.ts";

it("a node with the log of another group gets no vote, and cannot make the members stop", async () => {
  await using cluster = await Cluster.start([1, 2, 3]);
  // A higher term, so that the other node listens.
  await cluster.finish((await cluster.elect()).node.transferLeadership());
  const { node } = await cluster.elect();
  const stranger = await cluster.add(4, { core: { bootstrap: { voters: [nodeId(4)] } } });
  await cluster.finish(stranger.node.submit(text("other")));
  await expect(cluster.finish(node.addMember(nodeId(4)))).rejects.toThrow(
    "node 4 has the log of another group",
  );
  await cluster.pass(3_000);
  await cluster.finish(node.removeMember(nodeId(4)));
  for (const id of [1, 2, 3]) await cluster.finish(cluster.get(id).node.submit(text("own")));
  expect(cluster.get(3).register.lines).toEqual(["own", "own", "own"]);
});
