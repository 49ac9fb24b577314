import { describe, expect, it } from "vitest";
import { addNode, setManagerMembership } from "../../src/membership/joining.ts";
import { createPeerDirectory, encodeMemberContext } from "../../src/membership/peer-directory.ts";
import { retireMember } from "../../src/membership/retire-member.ts";
import { createFakeRaft } from "../support/fake-raft.ts";
import { openStore } from "../support/open-store.ts";

const ID = "n".repeat(25);
const address = "10.0.0.2:2377";

async function setup(raftId: number, raft = createFakeRaft()) {
  const store = openStore();
  const peers = createPeerDirectory({ store });
  await addNode(
    store,
    { role: "manager", availability: "active", address, hostname: "n" },
    { newId: () => ID },
  );
  await setManagerMembership(store, ID, { raftId, address });
  raft.voters.push(2, 3);
  const node = () => store.view().get("node", ID);
  return { raft, peers, node, retire: () => retireMember({ store, raft, peers }, ID) };
}

describe("a manager that has lost its log", () => {
  it("leaves the Raft group with each of its ids, and keeps its role", async () => {
    const { raft, peers, node, retire } = await setup(2);
    peers.memberAdded(7, encodeMemberContext({ nodeId: ID, address }));
    await retire();
    expect(raft.calls).toEqual(["remove 2", "remove 7"]);
    expect(node()?.manager).toBeUndefined();
    expect(node()?.spec.role).toBe("manager");
    const { version } = node()!;
    await retire();
    expect(node()?.version).toBe(version);
  });

  it.each([1, 2])("is refused while its member %i answers", async (raftId) => {
    const { raft, node, retire } = await setup(raftId);
    raft.active.add(2);
    await expect(retire()).rejects.toMatchObject({ code: "unavailable" });
    expect(raft.calls).toEqual([]);
    expect(node()?.manager).toMatchObject({ raftId });
  });

  it("stays in the state if the group cannot remove it", async () => {
    const removeMember = () => Promise.reject(new Error("no quorum"));
    const { node, retire } = await setup(2, createFakeRaft({ removeMember }));
    await expect(retire()).rejects.toThrow("no quorum");
    expect(node()?.manager).toMatchObject({ raftId: 2 });
  });
});
