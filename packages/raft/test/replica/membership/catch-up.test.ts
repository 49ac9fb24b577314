import { describe, expect, it } from "vitest";
import { CATCH_UP_ROUNDS_MAX, CATCH_UP_STALL_MS, nodeId } from "../../../src/index.ts";
import {
  CatchUpRounds,
  type ReplicationProgress,
} from "../../../src/replica/membership/catch-up.ts";
import { Cluster } from "../../cluster.ts";
import { text } from "../../register.ts";

const ROUND_MS = 500;
const at = (
  nowMs: number,
  match: number,
  rest: Partial<ReplicationProgress> = {},
): ReplicationProgress => ({
  nowMs,
  match,
  lastIndex: 100,
  heardMs: nowMs,
  sentBytes: 0,
  ...rest,
});

describe("catch-up rounds (thesis, 4.2.1)", () => {
  it("end with the first round that takes less than an election timeout", () => {
    const rounds = new CatchUpRounds(ROUND_MS);
    expect(rounds.update(at(0, 0))).toBe("next-round");
    expect(rounds.update(at(400, 60))).toBe("waiting");
    // All of the first round is there, but that took too long: how fast is it now?
    expect(rounds.update(at(900, 100, { lastIndex: 130 }))).toBe("next-round");
    expect(rounds.update(at(1_000, 129, { lastIndex: 140 }))).toBe("waiting");
    expect(rounds.update(at(1_400, 130, { lastIndex: 160 }))).toBe("caught-up");
    expect(rounds.round).toBe(2);
  });

  it("do not end while the member is silent, even if it has all entries", () => {
    const rounds = new CatchUpRounds(ROUND_MS);
    expect(rounds.update(at(0, 100))).toBe("next-round");
    expect(rounds.update(at(10, 100, { heardMs: 0 }))).toBe("waiting");
    expect(rounds.update(at(20, 100, { heardMs: 15 }))).toBe("caught-up");
  });

  it("fail after a time without progress; a snapshot transfer that gets further counts as progress", () => {
    const rounds = new CatchUpRounds(ROUND_MS);
    rounds.update(at(0, 0));
    const sentMs = 10 * CATCH_UP_STALL_MS;
    expect(rounds.update(at(sentMs, 0, { sentBytes: 500 }))).toBe("waiting");
    // Refused, and sent anew.
    const again = { sentBytes: 400 };
    expect(rounds.update(at(sentMs + CATCH_UP_STALL_MS, 0, again))).toBe("waiting");
    expect(rounds.update(at(sentMs + CATCH_UP_STALL_MS + 1, 0, again))).toBe("stalled");
    // The next snapshot begins anew.
    expect(rounds.update(at(2 * sentMs, 50))).toBe("waiting");
    expect(rounds.update(at(3 * sentMs, 50, again))).toBe("waiting");
  });

  it("fail when entries are appended faster than the member receives them", () => {
    const rounds = new CatchUpRounds(ROUND_MS);
    for (let round = 0; round < CATCH_UP_ROUNDS_MAX; round += 1) {
      const match = round * 100;
      const progress = at(round * 1_000, match, { lastIndex: match + 100 });
      expect(rounds.update(progress)).toBe("next-round");
    }
    const lastMs = CATCH_UP_ROUNDS_MAX * 1_000;
    expect(rounds.update(at(lastMs, CATCH_UP_ROUNDS_MAX * 100))).toBe("too-slow");
  });
});

describe("a new member", () => {
  it("is a learner first, and a voter once it is caught up", async () => {
    await using cluster = await Cluster.start([1]);
    const { node, events } = await cluster.elect();
    for (let count = 0; count < 20; count += 1) await cluster.finish(node.propose(text("a")));
    await cluster.add(2);
    await cluster.finish(node.addMember(nodeId(2), text("here")));
    const steps = events.flatMap((event) => {
      if (event.type === "member-catching-up") return [`round ${event.round}`];
      if (event.type !== "members") return [];
      const [change] = event.change?.changes ?? [];
      return [`${change?.type} with ${new TextDecoder().decode(event.change?.context)}`];
    });
    expect(steps).toEqual(["add-learner with here", "round 1", "add-voter with here"]);
    const rounds = events.filter((event) => event.type === "member-catching-up");
    expect(rounds).toMatchObject([{ node: 2, match: 0 }]);
    expect(rounds[0]!.lastIndex).toBeGreaterThan(20);
  });

  it("does not affect the quorum while it is silent, and later continues to catch up", async () => {
    await using cluster = await Cluster.start([1]);
    const { node } = await cluster.elect();
    const startedMs = cluster.clock.now();
    const call = node.addMember(nodeId(2), text(""));
    await cluster.until(() => node.status().core.confState.learners.includes(nodeId(2)));
    const { index } = await cluster.finish(node.propose(text("alone")));
    expect(cluster.clock.now() - startedMs).toBeLessThan(500);
    await expect(cluster.finish(call)).rejects.toMatchObject({
      code: "not-caught-up",
      outcome: "refused",
      progress: { node: 2, match: 0, lastIndex: index, isLearner: true },
    });
    expect(cluster.clock.now() - startedMs).toBeGreaterThan(CATCH_UP_STALL_MS);
    await expect(call).rejects.toThrow(/node 2 has 0 of \d+ entries.*stays a learner/);
    expect(node.status().core.confState).toMatchObject({ voters: [1], learners: [2] });

    await cluster.add(2);
    const { voters } = await cluster.finish(node.addMember(nodeId(2), text("")));
    expect(voters).toEqual([1, 2]);
    expect((await cluster.finish(node.promoteMember(nodeId(2)))).voters).toEqual([1, 2]);
  });

  it("is promoted by the next leader when the first one fails", async () => {
    await using cluster = await Cluster.start([1, 2, 3]);
    const first = await cluster.elect();
    const call = first.node.addMember(nodeId(4), text(""));
    const isLearner = (): boolean =>
      [...cluster.members.values()].every(({ node }) =>
        node.status().core.confState.learners.includes(nodeId(4)),
      );
    await cluster.until(isLearner);
    const given = expect(call).rejects.toMatchObject({ code: "not-leader", outcome: "refused" });
    await cluster.finish(first.node.transferLeadership());
    await cluster.finish(given);
    await cluster.add(4);
    const second = await cluster.elect([1, 2, 3]);
    const { voters } = await cluster.finish(second.node.promoteMember(nodeId(4)));
    expect(voters).toEqual([1, 2, 3, 4]);
  });

  it("is not added again if it was removed meanwhile", async () => {
    await using cluster = await Cluster.start([1]);
    const { node } = await cluster.elect();
    const call = node.addMember(nodeId(2), text(""));
    await cluster.until(() => node.status().core.confState.learners.includes(nodeId(2)));
    const given = expect(call).rejects.toMatchObject({ code: "unsupported-change" });
    await cluster.finish(node.removeMember(nodeId(2)));
    await cluster.finish(given);
    expect(node.status().core.confState).toMatchObject({ voters: [1], learners: [] });
    await expect(node.promoteMember(nodeId(2))).rejects.toMatchObject({
      code: "unsupported-change",
    });
  });

  it("is not promoted if it caught up and then failed", async () => {
    await using cluster = await Cluster.start([1]);
    const { node } = await cluster.elect();
    await cluster.add(2);
    await cluster.finish(node.addLearner(nodeId(2), text("")));
    await cluster.until(() => node.status().core.peers[1]?.match === node.status().core.lastIndex);
    await cluster.crash(2);
    await expect(cluster.finish(node.promoteMember(nodeId(2)))).rejects.toMatchObject({
      code: "not-caught-up",
    });
    await cluster.finish(node.propose(text("still")));
    await cluster.add(2);
    const { voters } = await cluster.finish(node.promoteMember(nodeId(2)));
    expect(voters).toEqual([1, 2]);
  });

  it("stays a learner if it refuses its snapshot", async () => {
    const settings = { snapshots: { intervalEntries: 5, trailingEntries: 0 } };
    await using cluster = await Cluster.start([1], settings);
    const { node } = await cluster.elect();
    for (let count = 0; count < 30; count += 1) await cluster.finish(node.propose(text("a")));
    await cluster.add(2, { limits: { snapshotBytesMax: 1 } });
    await expect(cluster.finish(node.addMember(nodeId(2), text("")))).rejects.toMatchObject({
      code: "not-caught-up",
      progress: { node: 2, match: 0, isLearner: true },
    });
  });

  it("gets a snapshot first if the log is compacted, and the wait can be aborted", async () => {
    const settings = { snapshots: { intervalEntries: 5, trailingEntries: 0 } };
    await using cluster = await Cluster.start([1], settings);
    const { node, register } = await cluster.elect();
    for (let count = 0; count < 30; count += 1) await cluster.finish(node.propose(text("a")));
    const abort = new AbortController();
    const given = node.addMember(nodeId(2), text(""), { signal: abort.signal });
    await cluster.until(() => node.status().core.confState.learners.includes(nodeId(2)));
    abort.abort();
    await expect(cluster.finish(given)).rejects.toMatchObject({ code: "aborted" });
    const joined = await cluster.add(2, settings);
    await cluster.finish(node.addMember(nodeId(2), text("")));
    expect(joined.events.map(({ type }) => type)).toContain("restored");
    await cluster.until(() => joined.register.lines.length === register.lines.length);
  });
});
