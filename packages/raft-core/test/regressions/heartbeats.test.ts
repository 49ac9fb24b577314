import { describe, expect, test } from "vitest";
import type { Message } from "../../src/index.ts";
import { Asynchronous } from "../async/asynchronous.ts";
import { bytes } from "../group/group.ts";
import { Single, entry } from "../paper/single.ts";
import { drawn, stored } from "../paper/stored.ts";

// Heartbeats have a way of their own past the appends, so they may come in any order with them.
const isAppendTo3 = ({ type, to }: Message): boolean => type === "append" && to === 3;

/** Leads in term 2 and has committed entry 2; node 1 writes without waiting. */
function leading(): Asynchronous {
  const node = new Asynchronous();
  node.core.campaign();
  node.run().write().from(2, "vote-response").write();
  return node.from(2, "append-response", { index: 2 });
}

describe("a heartbeat that overtakes appends", () => {
  test("commits nothing that does not match (hashicorp/raft 695)", () => {
    const stale = [1, 1, 1, 1, 1, 1, 1];
    const group = drawn({ 1: [1, 2, 2], 2: [1, 2, 2], 3: stale }, { term: 2 });
    group.drop = isAppendTo3;
    group.elect(1).propose([bytes("x")]);
    group.tick(3);
    expect(group.core(1).status().commit).toBe(5);
    expect(group.core(3).status()).toMatchObject({ leader: 1, commit: 1, lastIndex: 7 });
    group.drop = () => false;
    group.tick();
    expect(group.terms(3)).toEqual([1, 2, 2, 3, 3]);
    expect(group.texts(3)).toEqual(group.texts(2));
  });

  test("of an earlier term makes the follower reject them (hashicorp/raft 695)", () => {
    const single = new Single([1, 2, 3], { checkQuorum: true }).from(3, "heartbeat", { term: 3 });
    single.take();
    single.from(2, "append", { term: 2, index: 1, logTerm: 1, entries: [entry(2, 2)], commit: 2 });
    expect(single.core.status()).toMatchObject({ leader: 3, lastIndex: 1, commit: 1 });
    expect(single.take()).toMatchObject([{ type: "append-response", to: 2, term: 3, index: 0 }]);
  });

  test("finds all acknowledged entries after a restart, and commits no others (hashicorp/raft 695)", () => {
    const group = drawn({ 1: [1], 2: [1], 3: [1] }, { term: 1 });
    const leader = group.elect(1);
    group.drop = isAppendTo3;
    leader.propose([bytes("x")]);
    group.settle();
    group.restart(3);
    group.tick(3);
    expect(leader.status().commit).toBe(3);
    expect(group.core(3).status()).toMatchObject({ leader: 1, commit: 2, lastIndex: 2 });
  });
});

describe("a heartbeat that is overtaken by appends", () => {
  test("of a later term does not commit the entries that replaced its own (hashicorp/raft 695)", () => {
    const single = new Single([], { initial: stored([1, 2, 2], { commit: 1 }) });
    single.from(3, "append", { term: 3, index: 1, logTerm: 1, entries: [entry(2, 3)] });
    single.from(2, "heartbeat", { term: 2, commit: 2 });
    expect(single.core.status()).toMatchObject({ leader: 3, lastIndex: 2, commit: 1 });
  });
});

describe("a heartbeat of a later term", () => {
  test("does not change the term of an entry that the leader is proposing (hashicorp/raft 695)", () => {
    const node = leading();
    node.core.propose([bytes("x")]);
    node.from(3, "heartbeat", { term: 3 }).settle();
    expect(node.core.termAt(node.core.status().lastIndex)).toBe(2);
    expect(node.core.status()).toMatchObject({
      role: "follower",
      term: 3,
      lastIndex: 3,
      commit: 2,
    });
    const appends = node.sent.filter(({ type }) => type === "append");
    expect(new Set(appends.map(({ term }) => term))).toEqual(new Set([2]));
  });

  test("does not change the term of a vote that is being written (hashicorp/raft 695)", () => {
    const node = new Asynchronous();
    node.from(2, "vote", { term: 3, index: 1, logTerm: 1 }).from(3, "heartbeat", { term: 4 });
    expect(node.appends.map(({ hardState }) => hardState)).toMatchObject([
      { term: 3, vote: 2 },
      { term: 4, vote: 0 },
    ]);
    node.settle();
    const votes = node.sent.filter(({ type }) => type === "vote-response");
    expect(votes).toMatchObject([{ to: 2, term: 3, reject: false }]);
  });
});
