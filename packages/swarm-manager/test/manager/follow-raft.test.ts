import { describe, expect, it } from "vitest";
import type { RaftPortEvent } from "../../src/index.ts";
import { followRaft } from "../../src/manager/follow-raft.ts";
import { createPeerDirectory, encodeMemberContext } from "../../src/membership/peer-directory.ts";
import { createFakeRaft } from "../support/fake-raft.ts";
import { openStore } from "../support/open-store.ts";
import { idOf } from "../support/samples.ts";

function setup() {
  const done: string[] = [];
  const raft = createFakeRaft();
  const known = [1, 2].map((raftId) => ({ nodeId: idOf(`m${raftId}`), raftId, address: "h:1" }));
  const peers = createPeerDirectory({ store: openStore(), known });
  followRaft({
    raft,
    peers,
    leadership: {
      isRecovering: () => false,
      failingWork: () => [],
      begin: () => done.push("begin"),
      end: () => done.push("end"),
    },
    dispatcher: {
      announce: () => {
        done.push("announce");
        return Promise.resolve();
      },
    },
    onEnded: (reason) => done.push(reason === "removed" ? "removed" : "failed"),
  });
  return {
    done,
    emit: (event: RaftPortEvent) => raft.emit(event),
    ids: () => peers.all().map(({ raftId }) => raftId),
  };
}

const members = (changes: { type: string; node: number }[]): RaftPortEvent => ({
  type: "members",
  change: { changes, context: encodeMemberContext({ nodeId: idOf("m3"), address: "c:1" }) },
});

describe("following Raft", () => {
  it("leads only once it may write, and announces its sessions then", () => {
    const { emit, done } = setup();
    emit({ type: "role", role: "leader", leader: 1 });
    expect(done).toEqual([]);
    emit({ type: "leading" });
    expect(done).toEqual(["begin", "announce"]);
  });

  it("ends its leadership with the role, and announces its sessions to the next leader", () => {
    const { emit, done } = setup();
    emit({ type: "role", role: "follower", leader: undefined });
    expect(done).toEqual(["end"]);
    emit({ type: "role", role: "follower", leader: 2 });
    expect(done).toEqual(["end", "end", "announce"]);
  });

  it("updates the directory when the group changes", () => {
    const { emit, ids } = setup();
    emit(members([{ type: "add-voter", node: 3 }]));
    expect(ids()).toEqual([1, 2, 3]);
    emit(members([{ type: "remove", node: 1 }]));
    expect(ids()).toEqual([2, 3]);
  });

  it("leaves the directory as it is when members come with a snapshot", () => {
    const { emit, ids } = setup();
    emit({ type: "members", change: undefined });
    expect(ids()).toEqual([1, 2]);
  });

  it("ends when it was removed, and when Raft failed", () => {
    const { emit, done } = setup();
    emit({ type: "restored" });
    emit({ type: "removed" });
    expect(done).toEqual(["end", "removed"]);
    emit({ type: "failed", error: new TypeError("disk") });
    expect(done).toEqual(["end", "removed", "end", "failed"]);
  });
});
