import { describe, expect, it } from "vitest";
import { createRaftMembership } from "../../src/membership/raft-membership.ts";
import { createFakeRaft } from "../support/fake-raft.ts";

/** A leader with the given voters, of which it heard some lately. */
function setup(group: { voters: number[]; active: number[]; learners?: number[] }) {
  const raft = createFakeRaft();
  raft.voters.splice(0, raft.voters.length, ...group.voters);
  raft.learners.push(...(group.learners ?? []));
  for (const id of group.active) raft.active.add(id);
  const peers = [2, 9].map((raftId) => ({ nodeId: `m${raftId}`, raftId, address: `h:${raftId}` }));
  return { raft, membership: createRaftMembership(raft, { all: () => peers }) };
}

describe("the Raft group as the control API sees it", () => {
  it.each([
    ["one of three that are all heard", { voters: [1, 2, 3], active: [2, 3] }, 3, true],
    ["a dead one of three", { voters: [1, 2, 3], active: [2] }, 3, true],
    ["a living one of three while another is dead", { voters: [1, 2, 3], active: [2] }, 2, false],
    ["the dead one of two", { voters: [1, 2], active: [] }, 2, false],
    ["this one of two while the other is dead", { voters: [1, 2], active: [] }, 1, false],
    ["the only one", { voters: [1], active: [] }, 1, false],
    ["a dead one of five with another dead", { voters: [1, 2, 3, 4, 5], active: [2, 3] }, 5, true],
    ["a living one of five with two dead", { voters: [1, 2, 3, 4, 5], active: [2, 3] }, 3, false],
  ])("removes %s: only with a quorum before and after", (_what, group, leaving, allowed) => {
    expect(setup(group).membership.canRemoveManager(leaving)).toBe(allowed);
  });

  it("knows which nodes are members", () => {
    const { membership } = setup({ voters: [1, 2], active: [2] });
    expect(["m2", "m9", "m5"].map((id) => membership.isMember?.(id))).toEqual([true, false, false]);
  });

  it("removes another member", async () => {
    const { membership, raft } = setup({ voters: [1, 2, 3], active: [2, 3] });
    await membership.removeManager(2);
    expect(raft.calls).toEqual(["remove 2"]);
  });

  it("knows a learner, which may be removed at any time and may become a voter", async () => {
    const { membership, raft } = setup({ voters: [1, 2], active: [], learners: [3] });
    expect(membership.isLearner(3)).toBe(true);
    expect(membership.isLearner(2)).toBe(false);
    expect(membership.canRemoveManager(3)).toBe(true);
    await membership.promoteManager(3);
    await membership.removeManager(3);
    expect(raft.calls).toEqual(["promote 3", "remove 3"]);
  });

  it("transfers leadership before this manager can be removed", async () => {
    const { membership, raft } = setup({ voters: [1, 2, 3], active: [2, 3] });
    await expect(membership.removeManager(1)).rejects.toMatchObject({ code: "unavailable" });
    expect(raft.calls).toEqual(["transfer"]);
  });
});
