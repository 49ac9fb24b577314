import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decideNodeLiveness, type NodeFacts } from "../../src/index.ts";
import { LIVENESS_DEFAULTS } from "../../src/liveness/options.ts";
import { isBackInReach, outOfReachAtMs } from "../../src/liveness/reachability.ts";

const START = 100_000;
const facts: NodeFacts = {
  state: "ready",
  described: true,
  sessionOpen: true,
  sessionOpenedAtMs: START,
  sessionLostAtMs: undefined,
  bye: false,
  gossip: "alive",
  gossipSinceMs: START - 50_000,
  leadingSinceMs: START - 50_000,
};
const at = (change: Partial<NodeFacts>, afterMs: number) =>
  decideNodeLiveness({ ...facts, ...change }, START + afterMs, LIVENESS_DEFAULTS);
const lost = { sessionOpen: false, sessionLostAtMs: START } as const;

describe("a node with a session", () => {
  test("is kept, without a timer", () => {
    expect(at({}, 1e9)).toEqual({ type: "keep", wakeAtMs: undefined });
  });

  test("is kept while gossip only suspects it", () => {
    expect(at({ gossip: "suspect", gossipSinceMs: START + 1 }, 1e9).type).toBe("keep");
  });

  test("is down soon only if the session is silent, and gossip misses the node too", () => {
    const dead = { gossip: "dead", gossipSinceMs: START + 5_000 } as const;
    expect(at({ ...dead, sessionSilentMs: 13_000 }, 1e9).type).toBe("keep");
    expect(at({ sessionSilentMs: 13_500 }, 1e9).type).toBe("keep");
    expect(at({ ...dead, sessionSilentMs: 13_500 }, 13_500).type).toBe("down");
  });

  test("is kept if gossip considered it dead before the session was opened", () => {
    expect(at({ gossip: "dead", gossipSinceMs: START - 1 }, 1e9).type).toBe("keep");
  });
});

describe("a node whose session was lost", () => {
  test("is down after the loss grace when gossip does not see it", () => {
    for (const gossip of ["suspect", "unknown"] as const) {
      expect(at({ ...lost, gossip, gossipSinceMs: START - 1 }, 2_499)).toEqual({
        type: "keep",
        wakeAtMs: START + 2_500,
      });
      expect(at({ ...lost, gossip, gossipSinceMs: START - 1 }, 2_500)).toEqual({
        type: "down",
        message: "heartbeat failure: session lost, and not alive in gossip",
      });
    }
  });

  test("is down at once when gossip then finds it dead", () => {
    expect(at({ ...lost, gossip: "dead", gossipSinceMs: START + 10 }, 10).type).toBe("down");
  });

  test("must also have been silent for long, if it may only be slow", () => {
    const slow = { ...lost, gossip: "dead", gossipSinceMs: START + 10, heardAtMs: START } as const;
    expect(at(slow, 10)).toEqual({ type: "keep", wakeAtMs: START + 13_500 });
    expect(at(slow, 13_500).type).toBe("down");
  });

  test("gets more time if gossip sees it alive", () => {
    expect(at(lost, 14_999)).toEqual({ type: "keep", wakeAtMs: START + 15_000 });
    expect(at(lost, 15_000).type).toBe("down");
  });

  test("is down at once after a goodbye, or when it left gossip", () => {
    expect(at({ ...lost, bye: true }, 0)).toEqual({ type: "down", message: "node shut down" });
    expect(at({ ...lost, gossip: "left", gossipSinceMs: START + 1 }, 1).type).toBe("down");
  });
});

describe("under a new leader", () => {
  const unheard = {
    sessionOpen: false,
    sessionOpenedAtMs: undefined,
    gossipSinceMs: START,
    leadingSinceMs: START,
  } as const;

  test("a node that is alive in gossip has a minute to open a session", () => {
    expect(at(unheard, 0)).toEqual({ type: "keep", wakeAtMs: START + 60_000 });
  });

  test("a node that nobody sees is down after the adoption grace, not before", () => {
    expect(at({ ...unheard, gossip: "suspect" }, 29_999).type).toBe("keep");
    expect(at({ ...unheard, gossip: "suspect" }, 30_000).type).toBe("down");
  });

  test("an inherited verdict of gossip waits for the announcements", () => {
    for (const gossip of ["dead", "left"] as const) {
      const gone = { ...unheard, gossip } as const;
      expect(at(gone, 2_499)).toEqual({ type: "keep", wakeAtMs: START + 2_500 });
      expect(at(gone, 2_500).type).toBe("down");
      expect(at({ ...gone, gossipSinceMs: START + 100 }, 100).type).toBe("down");
    }
  });
});

describe("in every case", () => {
  const anyFacts: fc.Arbitrary<NodeFacts> = fc.record({
    state: fc.constantFrom("unknown", "down", "ready", "disconnected"),
    described: fc.boolean(),
    sessionOpen: fc.boolean(),
    sessionOpenedAtMs: fc.option(fc.nat(20_000), { nil: undefined }),
    sessionLostAtMs: fc.option(fc.nat(20_000), { nil: undefined }),
    bye: fc.boolean(),
    gossip: fc.constantFrom("alive", "suspect", "dead", "left", "unknown"),
    gossipSinceMs: fc.nat(20_000),
    leadingSinceMs: fc.nat(20_000),
  });

  test("a node that is down, or has never connected, is not changed", async () => {
    await fc.assert(
      fc.property(anyFacts, fc.nat(40_000), (any, nowMs) => {
        const still = { ...any, state: "down" } as const;
        expect(decideNodeLiveness(still, nowMs, LIVENESS_DEFAULTS).type).toBe("keep");
        const never = { ...any, described: false };
        expect(decideNodeLiveness(never, nowMs, LIVENESS_DEFAULTS).type).toBe("keep");
      }),
    );
  });

  test("a node with a session that gossip sees or suspects is kept", async () => {
    await fc.assert(
      fc.property(anyFacts, fc.constantFrom("alive", "suspect"), (any, gossip) => {
        const seen = { ...any, gossip, sessionOpen: true } as const;
        expect(decideNodeLiveness(seen, 1e9, LIVENESS_DEFAULTS).type).toBe("keep");
      }),
    );
  });

  test("the wake time is in the future, and by then the node is down", async () => {
    await fc.assert(
      fc.property(anyFacts, fc.nat(40_000), (any, nowMs) => {
        const verdict = decideNodeLiveness(any, nowMs, LIVENESS_DEFAULTS);
        if (verdict.type === "down" || verdict.wakeAtMs === undefined) return;
        expect(verdict.wakeAtMs).toBeGreaterThan(nowMs);
        expect(decideNodeLiveness(any, verdict.wakeAtMs, LIVENESS_DEFAULTS).type).toBe("down");
      }),
    );
  });
});

describe("the whole table", () => {
  const times = [START - 1, START, START + 1];
  /** Every combination of these values, and of all that gossip and the state can say. */
  const rows = (sessions: { [K in keyof NodeFacts]?: NodeFacts[K][] }): NodeFacts[] =>
    Object.entries<readonly unknown[] | undefined>({
      state: ["ready", "unknown", "disconnected"],
      gossip: ["alive", "suspect", "dead", "left", "unknown"],
      gossipSinceMs: times,
      suspectedAtMs: [undefined, START - 1],
      leadingSinceMs: [START - 1, START],
      heardAtMs: [undefined, START],
      bye: [false, true],
      isRestartExpected: [false, true],
      ...sessions,
    })
      .reduce(
        (all, [key, values = []]) =>
          all.flatMap((row) => values.map((value) => ({ ...row, [key]: value }))),
        [facts],
      )
      .map((row) => (row.state === "disconnected" ? { ...row, restartingSinceMs: START } : row));
  const missing = rows({
    sessionOpen: [false],
    sessionOpenedAtMs: [undefined, START],
    sessionLostAtMs: [undefined, START],
  });
  const unreachable = [...missing, ...rows({ sessionSilentMs: [60_000] })];

  test("a node that cannot get its tasks gets no new ones, and has a deadline", () => {
    const getsTasks = (row: NodeFacts) =>
      row.state === "ready" ? outOfReachAtMs(row, false) > START + 10_000 : isBackInReach(row);
    expect(unreachable.find(getsTasks)).toBeUndefined();
    expect(unreachable.find((row) => at(row, 60_001).type === "keep")).toBeUndefined();
    const hasNoTimer = (row: NodeFacts) => {
      const verdict = at(row, 1);
      return verdict.type === "keep" && verdict.wakeAtMs === undefined;
    };
    expect(unreachable.find(hasNoTimer)).toBeUndefined();
  });

  test("no gossip replaces the tasks of a node whose session answers", () => {
    const answering = rows({ sessionSilentMs: [0], sessionOpenedAtMs: times });
    expect(answering.find((row) => at(row, 1e9).type === "down")).toBeUndefined();
    expect(answering.find((row) => row.state !== "ready" && !isBackInReach(row))).toBeUndefined();
  });

  test("nor if it is late, its manager's report is late, or it has just left its manager", () => {
    const recently = START + 1e6 - 13_000;
    const lately = [
      ...rows({ sessionSilentMs: [13_000] }),
      ...rows({ reportedAtMs: [recently] }),
      ...rows({
        sessionOpen: [false],
        bye: [false],
        sessionLostAtMs: [recently],
        heardAtMs: [recently],
      }),
    ].filter(({ state }) => state !== "disconnected");
    expect(lately.find((row) => at(row, 1e6).type === "down")).toBeUndefined();
  });
});
