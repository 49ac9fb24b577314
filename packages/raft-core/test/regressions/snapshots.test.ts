import { describe, expect, test } from "vitest";
import { logIndex, nodeId } from "../../src/index.ts";
import type { SnapshotMetadata } from "../../src/index.ts";
import { encodeMessage } from "../../src/codec/index.ts";
import { frozen } from "../conformance/frozen.ts";
import { bytes } from "../group/group.ts";
import { members } from "../membership/change-text.ts";
import { Single, entry } from "../paper/single.ts";
import { drawn, stored } from "../paper/stored.ts";

const confState = members({ voters: [1, 2, 3] });
const snapshotOf = (metadata: object): object => ({
  snapshot: { metadata: { confState, ...metadata }, data: new Uint8Array(0) },
});

describe("a snapshot that conflicts with the log", () => {
  test("replaces the whole log, and the next append follows it (hashicorp/raft 697)", () => {
    const single = new Single([], { initial: stored([1, 1, 1, 1, 1, 1, 1]) });
    single.from(2, "snapshot", { term: 3, ...snapshotOf({ index: 4, term: 2 }) });
    expect(single.core.status()).toMatchObject({ firstIndex: 5, lastIndex: 4, commit: 4 });
    single.take();
    single.from(2, "append", { index: 4, logTerm: 2, entries: [entry(5, 3)], commit: 5 });
    expect(single.take()).toMatchObject([{ type: "append-response", index: 5, reject: false }]);
    expect(single.core.status()).toMatchObject({ lastIndex: 5, applied: 5 });
  });

  test("replaces the log also when a crash left both on the disk (hashicorp/raft 697)", () => {
    const disk = stored([1, 1, 1, 1, 1, 1, 1]);
    const snapshot = { confState, index: 4, term: 2 } as SnapshotMetadata;
    const single = new Single([], { initial: { ...disk, snapshot } });
    expect(single.core.status()).toMatchObject({ firstIndex: 5, lastIndex: 4, commit: 4 });
  });

  test("is sent once, and then appends continue (hashicorp/raft 697)", () => {
    const stale = [1, 1, 1, 1, 1, 1, 1, 1, 1];
    const group = drawn({ 1: [1, 2, 2], 2: [1, 2, 2], 3: stale }, { term: 2 }).cut(3);
    const leader = group.elect(1);
    leader.propose([bytes("x")]);
    group.settle();
    const { applied, term } = leader.status();
    leader.compact({ index: applied, term, confState }, applied);
    group.cut();
    for (let more = 0; more < 5; more += 1) {
      group.tick(2);
      leader.propose([bytes("y")]);
    }
    group.settle();
    expect(group.member(3).snapshots).toEqual([{ index: 5, term: 3, confState }]);
    expect(group.core(3).status()).toMatchObject({ applied: 10, lastIndex: 10, firstIndex: 6 });
  });
});

describe("a peer that installed a snapshot", () => {
  const outcomes = ["before", "after"] as const;
  test.each(outcomes)(
    "returns to replicate without new entries, if that is reported %s its response (etcd-io/raft 769f8a0)",
    (reported) => {
      const single = new Single().lead().ack(2);
      const { applied, term } = single.core.status();
      single.core.compact({ index: applied, term, confState }, applied);
      single.from(3, "heartbeat-response");
      expect(single.peer(3)).toMatchObject({ state: "snapshot", pendingSnapshot: 2 });
      if (reported === "before") single.core.reportSnapshot(nodeId(3), "finished");
      single.from(3, "append-response", { index: 2 });
      if (reported === "after") single.core.reportSnapshot(nodeId(3), "finished");
      expect(single.peer(3)).toMatchObject({
        state: "replicate",
        match: 2,
        next: 3,
        paused: false,
      });
    },
  );

  test("may be a voter of only the outgoing configuration (etcd-io/raft a424e5b)", () => {
    const of = members({ voters: [2, 3], votersOutgoing: [1, 2] });
    const single = new Single().from(
      2,
      "snapshot",
      snapshotOf({ index: 9, term: 1, confState: of }),
    );
    expect(single.core.status()).toMatchObject({ commit: 9, applied: 9, confState: of });
  });
});

test("a rejection below the compacted index is answered with the snapshot (etcd-io/raft 0c22de0)", () => {
  const single = new Single([], { initial: stored([1, 2, 2, 2], { commit: 4 }) }).run();
  single.core.compact({ index: 4, term: 2, confState } as never, logIndex(4));
  single.lead();
  single.from(3, "append-response", { index: 4, reject: true, rejectHint: 3, logTerm: 1 });
  expect(single.take()).toMatchObject([
    { type: "snapshot", to: 3, snapshot: { metadata: { index: 4, term: 2 } } },
  ]);
});

test("a sent message is never modified, because members may share it (etcd-io/raft 493b126)", () => {
  const shared = frozen(snapshotOf({ index: 9, term: 1 }));
  const receivers = [new Single(), new Single()].map((single) =>
    single.from(2, "snapshot", shared),
  );
  for (const { core } of receivers) expect(core.status()).toMatchObject({ applied: 9, confState });
  const message = frozen({ type: "snapshot", from: 2, to: 1, term: 1, ...shared });
  expect(encodeMessage(message as never).byteLength).toBeGreaterThan(0);
});
