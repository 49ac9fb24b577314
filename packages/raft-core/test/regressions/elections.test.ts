import { describe, expect, test } from "vitest";
import { members } from "../membership/change-text.ts";
import { Single } from "../paper/single.ts";
import { drawn, stored } from "../paper/stored.ts";

const request = { index: 1, logTerm: 1 };

describe("votes", () => {
  test("a vote is granted again to the same candidate, although it is already the leader (hashicorp/raft 32051c1)", () => {
    const single = new Single().from(2, "vote", { ...request, term: 2 }).from(2, "heartbeat");
    single.take();
    single.from(2, "vote", request);
    expect(single.take()).toMatchObject([{ type: "vote-response", to: 2, reject: false }]);
  });

  test("a learner may grant a vote, which does not count (etcd-io/raft abb533c)", () => {
    const of = members({ voters: [1, 2, 3], learners: [4, 5] });
    const single = new Single([], { initial: stored([1], { members: of }) }).tick(10);
    for (const id of [4, 5, 6, 7]) single.from(id, "vote-response");
    expect(single.core.status().role).toBe("candidate");
    expect(single.from(3, "vote-response").core.status().role).toBe("leader");
  });

  test.each(["heartbeat", "append"] as const)(
    "a %s of the same term does not free the vote that was cast in it (camunda/camunda 1068, microsoft/CCF 8094)",
    (type) => {
      const single = new Single().tick(10).from(2, type, { index: 1, logTerm: 1 });
      expect(single.core.status()).toMatchObject({ role: "follower", term: 2, vote: 1 });
      single.core.forgetLeader();
      single.take();
      single.from(3, "vote", { ...request, index: 9 });
      expect(single.take()).toMatchObject([{ type: "vote-response", reject: true }]);
    },
  );
});

describe("a deposed leader", () => {
  test("keeps its whole log (microsoft/CCF 5674)", () => {
    const single = new Single().lead().ack(2).propose("x").propose("y");
    expect(single.from(3, "heartbeat", { term: 5 }).core.status()).toMatchObject({
      role: "follower",
      lastIndex: 4,
    });
  });

  test("is elected again by a member that still considers it the leader (hashicorp/raft 605)", () => {
    const careful = { term: 1, preVote: true, checkQuorum: true };
    const group = drawn({ 1: [1], 8: [1], 9: [1] }, careful).cut(9);
    expect(group.elect(1).status().role).toBe("leader");
    // It can still be heard, and hears nobody.
    group.drop = ({ from, to }) => from === 8 || to === 9;
    group.tick(20);
    expect(group.leaders).toEqual([]);
    expect(group.core(8).status().leader).toBe(1);
    group.cut(9).tick(11);
    expect(group.leaders).toEqual([1]);
  });
});

test("a new leader does not read the entries of earlier terms (etcd-io/raft 530b886)", () => {
  let seen = 0;
  const initial = stored(Array.from({ length: 2_000 }, () => 1));
  const entries = initial.entries.map((entry) => ({
    ...entry,
    get data() {
      seen += 1;
      return entry.data;
    },
  }));
  const single = new Single([], { initial: { ...initial, entries } });
  seen = 0;
  expect(single.lead().core.status()).toMatchObject({ role: "leader", lastIndex: 2_001 });
  expect(seen).toBe(0);
});
