import type { Message } from "@waggle/raft-core";
import { logIndex, nodeId, term } from "@waggle/raft-core";
import { describe, expect, it } from "vitest";
import { COMMIT_NOTICE_DELAY_MS } from "../../src/limits.ts";
import { CommitNotices } from "../../src/network/commit-notices.ts";
import { VirtualClock } from "../virtual-clock.ts";

const nothing = new Uint8Array(0);

function envelope(to: number) {
  return { from: nodeId(1), to: nodeId(to), term: term(1) };
}

function append(to: number, commit: number, entryCount = 0): Message {
  const index = logIndex(commit);
  const entries = Array.from({ length: entryCount }, (_, at) => ({
    kind: "normal" as const,
    term: term(1),
    index: logIndex(commit + 1 + at),
    data: nothing,
  }));
  return { ...envelope(to), type: "append", index, logTerm: term(1), commit: index, entries };
}

function create() {
  const clock = new VirtualClock();
  const sent: Message[] = [];
  return { clock, sent, notices: new CommitNotices(clock, (message) => sent.push(message)) };
}

describe("an append without entries", () => {
  it("is sent after the delay, and only the latest one for each peer", () => {
    const { clock, sent, notices } = create();
    for (const message of [append(2, 5), append(3, 5), append(2, 6)]) notices.send(message);
    expect(sent).toEqual([]);
    clock.advance(COMMIT_NOTICE_DELAY_MS);
    expect(sent).toEqual([append(2, 6), append(3, 5)]);
    expect(clock.pending).toBe(0);
  });

  it("is replaced by an append with entries to the same peer", () => {
    const { clock, sent, notices } = create();
    for (const message of [append(2, 5), append(3, 5), append(2, 5, 1)]) notices.send(message);
    clock.advance(COMMIT_NOTICE_DELAY_MS);
    expect(sent).toEqual([append(2, 5, 1), append(3, 5)]);
  });

  it("does not delay a read of the peer", () => {
    const { sent, notices } = create();
    const index = logIndex(5);
    const read: Message = { ...envelope(2), type: "read-index-response", index, context: nothing };
    notices.send(append(2, 5));
    notices.send(read);
    expect(sent).toEqual([append(2, 5), read]);
  });

  it("does not delay a forwarded proposal", () => {
    const { sent, notices } = create();
    notices.awaited(5);
    notices.send(append(2, 5));
    notices.send(append(2, 6));
    expect(sent).toEqual([append(2, 5)]);
  });
});
