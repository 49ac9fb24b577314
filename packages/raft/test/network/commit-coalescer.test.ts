import type { Message } from "@waggle/raft-core";
import { logIndex, nodeId, term } from "@waggle/raft-core";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { COMMIT_NOTICE_DELAY_MS } from "../../src/limits.ts";
import { CommitCoalescer } from "../../src/network/commit-coalescer.ts";
import { Cluster } from "../cluster.ts";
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
  return { clock, sent, notices: new CommitCoalescer(clock, (message) => sent.push(message)) };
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

  it("is sent at once after a single write, and delayed when the next write follows closely", () => {
    const { clock, sent, notices } = create();
    const write = (commit: number) => {
      notices.send(append(2, commit, 1));
      notices.send(append(2, commit + 1));
      return sent.splice(0).length;
    };
    expect([write(5), write(6)]).toEqual([2, 1]);
    clock.advance(COMMIT_NOTICE_DELAY_MS + 1);
    sent.length = 0;
    expect(write(7)).toBe(2);
  });

  it("is hurried for a submit of a follower, and not for one of the leader", async () => {
    const awaited = vi.spyOn(CommitCoalescer.prototype, "awaited");
    onTestFinished(() => awaited.mockRestore());
    await using cluster = await Cluster.start([1, 2, 3]);
    const { node } = await cluster.elect();
    await cluster.finish(node.submit(Uint8Array.of(1)));
    const { index } = await cluster.finish(
      cluster.get((node.id % 3) + 1).node.submit(Uint8Array.of(2)),
    );
    expect(awaited.mock.calls).toEqual([[index]]);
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

  it("does not delay a forwarded proposal that commits together with later entries", () => {
    const { sent, notices } = create();
    notices.awaited(5);
    for (const message of [append(2, 7), append(3, 7), append(2, 8)]) notices.send(message);
    expect(sent).toEqual([append(2, 7), append(3, 7)]);
  });
});

describe("a response that acknowledges nothing new", () => {
  function response(index: number, reject = false): Message {
    const hints = { rejectHint: logIndex(0), logTerm: term(0) };
    return { ...envelope(2), ...hints, type: "append-response", index: logIndex(index), reject };
  }

  it("is replaced by the next one, or sent after the delay", () => {
    const { clock, sent, notices } = create();
    for (const index of [5, 5, 6, 6]) notices.send(response(index));
    expect(sent.splice(0)).toEqual([response(5), response(6)]);
    clock.advance(COMMIT_NOTICE_DELAY_MS);
    expect(sent).toEqual([response(6)]);
  });

  it("is sent at once if it is a rejection, or goes to a new leader", () => {
    const { sent, notices } = create();
    const messages = [response(5), response(5, true), { ...response(5), term: term(2) }];
    for (const message of messages) notices.send(message);
    expect(sent).toEqual(messages);
  });
});
