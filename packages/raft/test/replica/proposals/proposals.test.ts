import { logIndex, term } from "@waggle/raft-core";
import { expect, it, vi } from "vitest";
import { Proposals } from "../../../src/replica/proposals/proposals.ts";
import { text } from "../../register.ts";
import { recorderOf, Registry } from "../../telemetry/registry.ts";
import { VirtualClock } from "../../virtual-clock.ts";

const limits = {
  pendingProposalsMax: 10,
  pendingBytesMax: 1_000,
  applyQueueBytesMax: 1_000,
  applyQueueEntriesMax: 1_000,
  inboundBytesMax: 1_000,
  snapshotBytesMax: 1_000,
};

const silent = recorderOf(new VirtualClock());

it("proposals are settled also when the core throws", async () => {
  const proposals = new Proposals(limits, silent);
  const call = proposals.add(text("a"), undefined);
  const breaks = () =>
    proposals.flush(() => {
      throw new RangeError("a bug");
    });
  expect(breaks).toThrow("a bug");
  proposals.stop();
  await expect(call).rejects.toMatchObject({ code: "stopped", outcome: "refused" });
  expect(proposals.count).toBe(0);
});

it("a proposal is refused when another entry was committed in its place", async () => {
  const proposals = new Proposals(limits, silent);
  const call = proposals.add(text("a"), undefined);
  proposals.flush(() => ({ index: 5, term: term(2) }));
  proposals.applied({ index: logIndex(5), term: term(3) }, "another's");
  await expect(call).rejects.toMatchObject({ code: "leadership-lost", outcome: "refused" });
});

it("a proposal with an unknown outcome reports its place", async () => {
  const proposals = new Proposals(limits, silent);
  const calls = ["a", "b"].map((each) => proposals.add(text(each), undefined));
  proposals.flush(() => ({ index: 5, term: term(2) }));
  proposals.onLeadershipLost(5);
  await expect(calls[1]).rejects.toMatchObject({ place: { index: 6, term: 2 } });
  proposals.stop();
  await expect(calls[0]).rejects.toMatchObject({ place: { index: 5, term: 2 } });
});

it("proposals are measured until they are committed and until they have their result", async () => {
  const clock = new VirtualClock();
  const registry = new Registry();
  const proposals = new Proposals(limits, recorderOf(clock, registry));
  const calls = ["a", "b"].map((each) => proposals.add(text(each), undefined));
  clock.advance(5);
  proposals.flush(() => ({ index: 5, term: term(2) }));
  clock.advance(2);
  // A change of the members is none.
  const change = proposals.track({ index: 4, term: term(2) });
  proposals.committed(logIndex(4));
  expect(registry.observed("raft_proposal_commit_seconds")).toEqual([]);
  proposals.committed(logIndex(5));
  clock.advance(3);
  for (const index of [4, 5]) proposals.applied({ index: logIndex(index), term: term(2) }, "done");
  proposals.onLeadershipLost(5);
  // Another leader's entry, perhaps.
  proposals.committed(logIndex(6));
  expect(await Promise.allSettled([change, ...calls])).toMatchObject([
    { status: "fulfilled" },
    { status: "fulfilled" },
    { status: "rejected" },
  ]);
  expect(registry.observed("raft_proposal_commit_seconds")).toEqual([0.007]);
  expect(registry.observed("raft_proposal_result_seconds")).toEqual([0.01]);
});

it("proposals do not read the clock when there are no metrics", async () => {
  const clock = new VirtualClock();
  const looks = vi.spyOn(clock, "now");
  const proposals = new Proposals(limits, recorderOf(clock));
  const call = proposals.add(text("a"), undefined);
  proposals.flush(() => ({ index: 5, term: term(2) }));
  proposals.committed(logIndex(5));
  proposals.applied({ index: logIndex(5), term: term(2) }, "done");
  expect(await call).toEqual({ index: 5, result: "done" });
  expect(looks).not.toHaveBeenCalled();
});

// Clients with short timeouts would otherwise put any number of writes before a disk that is
// stalled.
it("an aborted proposal counts towards the limits until its entry is decided", async () => {
  const proposals = new Proposals({ ...limits, pendingProposalsMax: 1 }, silent);
  const giveUp = new AbortController();
  const call = proposals.add(text("a"), giveUp.signal);
  proposals.flush(() => ({ index: 5, term: term(2) }));
  giveUp.abort();
  await expect(call).rejects.toMatchObject({ code: "aborted", outcome: "unknown" });
  await expect(proposals.add(text("b"), undefined)).rejects.toMatchObject({ code: "overloaded" });
  proposals.applied({ index: logIndex(5), term: term(2) }, "a result");
  expect(proposals).toMatchObject({ count: 0, bytes: 0 });
});
