import { describe, expect, it } from "vitest";
import { managerPeers, viewManagers } from "../../src/manager/managers-view.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createFakeRaft } from "../support/fake-raft.ts";
import { change, create, openStore } from "../support/open-store.ts";
import { description, idOf, managerNode, node } from "../support/samples.ts";

async function storeOfThree() {
  const store = openStore();
  await create(store, ...[1, 2, 3].map((raftId) => managerNode(`m${raftId}`, raftId)), node("w"));
  return store;
}

const address = "10.0.0.1:2377";

describe("the managers with their condition", () => {
  it("take leader and learners from Raft and reachability from gossip, except for this one", async () => {
    const gossip = createFakeGossip("unknown");
    gossip.say(idOf("m2"), "alive");
    gossip.say(idOf("m3"), "suspect");
    gossip.say(idOf("w"), "alive");
    const raft = createFakeRaft();
    raft.leader = 2;
    raft.learners.push(3);
    expect([...viewManagers(await storeOfThree(), raft, gossip)]).toEqual([
      [idOf("m1"), { leader: false, learner: false, reachability: "reachable", address }],
      [idOf("m2"), { leader: true, learner: false, reachability: "reachable", address }],
      [idOf("m3"), { leader: false, learner: true, reachability: "unreachable", address }],
    ]);
  });

  it("are unreachable while their node runs without its manager", async () => {
    const store = await storeOfThree();
    const conditions = [{ kind: "manager", message: "lost its log" }] as const;
    await change(store, ["node", idOf("m2")], (before) => ({
      ...before,
      description: { ...description(), conditions },
    }));
    const views = viewManagers(store, createFakeRaft(), createFakeGossip("alive"));
    expect([...views.values()].map(({ reachability }) => reachability)).toEqual([
      "reachable",
      "unreachable",
      "reachable",
    ]);
  });

  it("have no leader while none is known", async () => {
    const raft = createFakeRaft();
    raft.leader = undefined;
    const views = viewManagers(await storeOfThree(), raft, createFakeGossip());
    expect([...views.values()].some(({ leader }) => leader)).toBe(false);
  });

  it("are sent to agents by node and address, without workers", async () => {
    expect(managerPeers(await storeOfThree())).toEqual(
      ["m1", "m2", "m3"].map((id) => ({ nodeId: idOf(id), address })),
    );
  });
});
