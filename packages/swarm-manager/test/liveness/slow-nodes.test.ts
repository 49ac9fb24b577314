import { describe, expect, test } from "vitest";
import { createLeaderService, createNodeMonitor } from "../../src/index.ts";
import { chunksOf } from "../../src/internal/chunks.ts";
import { createFakeGossip } from "../support/fake-gossip.ts";
import { createManualClock } from "../support/manual-clock.ts";
import { create, openStore } from "../support/open-store.ts";
import { idOf, managerNode, node } from "../support/samples.ts";

const managerId = idOf("m1");

/** A leader that has led for long. All nodes have their session with one other manager. */
async function lead(workers: number, contact: { isInContact?: () => boolean } = {}) {
  const clock = createManualClock();
  const store = openStore(() => clock.now());
  const killed = new Set<string>();
  const isPortClosed = (id: string) => Promise.resolve(killed.has(id));
  const gossip = Object.assign(createFakeGossip(), { isPortClosed });
  const lag = { ms: 0 };
  const setTimer = (ms: number, call: () => void) => clock.setTimer(ms && ms + lag.ms, call);
  const monitor = createNodeMonitor({
    store,
    clock: { now: () => clock.now(), setTimer },
    gossip,
    ...contact,
  });
  const service = createLeaderService({ store, sessions: monitor, now: () => clock.now() });
  const nodes = Array.from({ length: workers }, (_, at) => node(`w${at}x`));
  for (const part of chunksOf([managerNode("m1", 1), ...nodes], 100)) await create(store, ...part);
  const ids = nodes.map(({ id }) => id);
  const sessionOf = (nodeId: string) => ({ managerId, nodeId, sessionId: nodeId });
  monitor.start();
  for (const id of [managerId, ...ids]) monitor.sessionOpened(sessionOf(id));
  await clock.advance(60_000);
  const report = (some: readonly string[], silentMs: number) =>
    monitor.sessionsLate({
      managerId,
      sessions: some.map((id) => ({ ...sessionOf(id), silentMs })),
    });
  const close = (id: string) =>
    monitor.sessionClosed({ ...sessionOf(id), reason: "lost", silentMs: 0 });
  const losePower = async (...some: string[]) => {
    for (const id of some) gossip.say(id, "dead");
    report(some, 13_500);
    await clock.advance(1);
  };
  const stateOf = (id: string) => {
    const { status, outage } = store.view().get("node", id)!;
    return outage?.isHeld === true ? "held" : status.state;
  };
  const connect = (id: string) => {
    gossip.say(id, "alive");
    const description = store.view().get("node", id)!.description!;
    return service.sessionOpened({ ...sessionOf(id), description, address: description.address });
  };
  const actions = { report, close, connect, losePower };
  return { clock, lag, gossip, monitor, ids, first: ids[0]!, killed, stateOf, ...actions };
}

test("a node that is dead in gossip stays until its session is silent too", async () => {
  const { clock, gossip, first, report, losePower, stateOf } = await lead(3);
  gossip.say(first, "dead");
  for (let count = 0; count < 30; count++) {
    report([], 0);
    await clock.advance(2_000);
  }
  expect(stateOf(first)).toBe("ready");
  await losePower(first);
  expect(stateOf(first)).toBe("down");
});

test("a session at a manager that has stopped reporting does not keep a dead node for ever", async () => {
  const { clock, gossip, first, report, stateOf } = await lead(3);
  report([], 0);
  gossip.say(first, "dead");
  await clock.advance(13_499);
  expect(stateOf(first)).toBe("ready");
  await clock.advance(1);
  expect([managerId, first].map(stateOf)).toEqual(["ready", "down"]);
});

test.each([
  ["closed", 2_500],
  ["open", 13_500],
])("a missing node without a session whose port is %s is down after %i ms", async (port, ms) => {
  const { clock, gossip, first, killed, close, stateOf } = await lead(3);
  if (port === "closed") killed.add(first);
  close(first);
  gossip.say(first, "suspect");
  await clock.advance(ms - 1);
  expect(stateOf(first)).toBe(port === "open" ? "unknown" : "ready");
  await clock.advance(1);
  expect(stateOf(first)).toBe("down");
});

test("a manager that is dead in gossip keeps its sessions while it reports", async () => {
  const { clock, gossip, first, report, stateOf } = await lead(3);
  for (let count = 0; count < 30; count++) {
    report([], 0);
    gossip.say(managerId, "dead");
    await clock.advance(2_000);
  }
  await clock.advance(11_499);
  expect([managerId, first].map(stateOf)).toEqual(["ready", "ready"]);
  await clock.advance(1);
  expect([managerId, first].map(stateOf)).toEqual(["down", "ready"]);
});

test("a silent node that is alive in gossip gets no tasks until it answers, and has a deadline", async () => {
  const { clock, first, report, stateOf } = await lead(3);
  const states = [];
  for (const silentMs of [13_000, 13_500, 0, 59_500, 60_000]) {
    report([first], silentMs);
    await clock.advance(1);
    states.push(stateOf(first));
  }
  expect(states).toEqual(["ready", "unknown", "ready", "unknown", "down"]);
});

test("the sessions of a manager that only gossip reaches are lost until it answers again", async () => {
  let isInContact = true;
  const { clock, first, stateOf } = await lead(3, { isInContact: () => isInContact });
  isInContact = false;
  await clock.advance(23_000);
  expect(stateOf(first)).toBe("unknown");
  isInContact = true;
  await clock.advance(4_000);
  expect(stateOf(first)).toBe("ready");
  isInContact = false;
  await clock.advance(27_000);
  expect(stateOf(first)).toBe("held");
});

test("a manager that answers in Raft needs no reports, unless it has sent some", async () => {
  const { clock, gossip, first, report, stateOf } = await lead(3, { isInContact: () => true });
  gossip.say(first, "dead");
  await clock.advance(600_000);
  expect(stateOf(first)).toBe("ready");
  report([], 0);
  await clock.advance(45_000);
  expect(stateOf(first)).toBe("down");
});

test("stale news that a manager has left does not end its sessions for good", async () => {
  const { clock, gossip, first, report, stateOf } = await lead(3);
  report([], 0);
  await clock.advance(4_000);
  gossip.say(managerId, "left");
  for (let count = 0; count < 30; count++) {
    await clock.advance(2_000);
    report([], 0);
  }
  expect([managerId, first].map(stateOf)).toEqual(["ready", "ready"]);
});

test("a leader whose timers are always late still marks a node as down", async () => {
  const { clock, lag, first, close, stateOf } = await lead(3);
  lag.ms = 1_500;
  close(first);
  await clock.advance(80_000);
  expect(stateOf(first)).toBe("down");
});

describe("while many nodes open their sessions again", () => {
  test.each(["a new leader", "a restarted follower"])(
    "with %s, only the lost ones go down",
    async (who) => {
      const { clock, gossip, monitor, ids, killed, connect, close, stateOf } = await lead(300);
      const [crashed = "", lost = "", flapping = "", ...healthy] = ids;
      if (who === "a new leader") monitor.stop();
      monitor.start();
      monitor.sessionsAnnounced({ managerId, sessions: [] });
      await connect(managerId);
      const states = ["alive", "unknown", "suspect", "dead"] as const;
      healthy.forEach((id, at) => gossip.say(id, states[at % 4]!));
      killed.add(crashed);
      gossip.say(crashed, "dead");
      await clock.advance(2_500);
      expect(stateOf(crashed)).toMatch(/down|held/);
      for (const part of chunksOf(healthy, 30)) {
        await clock.advance(35_000);
        expect(new Set(part.map(stateOf))).toEqual(new Set(["unknown"]));
        await Promise.all(part.map(connect));
      }
      for (let count = 0; count < 13; count++) {
        await connect(flapping);
        close(flapping);
        await clock.advance(5_000);
      }
      expect(stateOf(lost)).toBe("down");
      expect(new Set(healthy.map(stateOf))).toEqual(new Set(["ready"]));
    },
  );

  test("a dead node waits only until the others are back", async () => {
    const { clock, gossip, monitor, ids, first, connect, stateOf } = await lead(50);
    monitor.sessionsAnnounced({ managerId, sessions: [] });
    gossip.say(first, "dead");
    await clock.advance(14_000);
    for (const id of [managerId, ...ids.slice(1)]) await connect(id);
    await clock.advance(1);
    expect(stateOf(first)).toBe("down");
  });
});

describe("the brake", () => {
  test("holds when verdicts trickle in", async () => {
    const { clock, ids, losePower, stateOf } = await lead(8);
    for (const id of ids.slice(0, 4)) {
      await clock.advance(40_000);
      await losePower(id);
    }
    expect(ids.slice(0, 4).map(stateOf)).toEqual(["down", "down", "down", "held"]);
  });

  test("lets a tenth of the nodes pass in a minute", async () => {
    const { clock, ids, losePower, stateOf } = await lead(99);
    await losePower(...ids.slice(0, 12));
    expect(ids.filter((id) => stateOf(id) === "down")).toHaveLength(10);
    await clock.advance(60_000);
    await losePower(ids[12]!);
    expect(ids.filter((id) => stateOf(id) === "down")).toHaveLength(13);
  });

  test.each([
    ["nothing else happens", false, 0],
    ["slow nodes go down and return", true, 0],
    ["the leader's timers are late", false, 1_500],
  ])("releases 20 of 2,000 overloaded nodes after 30 s while %s", async (_, flaps, lagMs) => {
    const { clock, lag, ids, report, connect, losePower, stateOf } = await lead(2_000);
    const [lost, slow] = [ids.slice(0, 20), ids.slice(-300)];
    report(slow, 0);
    lag.ms = lagMs;
    for (const id of lost) await losePower(id);
    for (let round = 0; round < 5; round++) {
      expect(new Set(lost.map(stateOf))).toEqual(new Set(["held"]));
      const away = flaps ? slow.splice(0, 10) : [];
      await losePower(...away);
      await clock.advance(7_000);
      expect(away.filter((id) => stateOf(id) !== "held")).toEqual([]);
      await Promise.all(away.map(connect));
    }
    expect(lost.filter((id) => stateOf(id) === "down")).toHaveLength(20);
  });

  test("holds the rest of a mass failure while its nodes return", async () => {
    const { clock, ids, connect, losePower, stateOf } = await lead(200);
    const away = ids.slice(0, 100);
    await losePower(...away);
    for (const id of away) {
      await clock.advance(1_000);
      expect(stateOf(id)).toBe("held");
      await connect(id);
    }
  });

  test("is slower while many sessions answer late, but not for a killed process", async () => {
    const { clock, gossip, ids, first, killed, report, close, losePower, stateOf } = await lead(19);
    const silent = ids.slice(1, 3);
    report(ids.slice(-2), 0);
    await losePower(...silent);
    killed.add(first);
    close(first);
    gossip.say(first, "dead");
    await clock.advance(2_500);
    expect([first, ...silent].map(stateOf)).toEqual(["down", "held", "held"]);
    await clock.advance(55_000);
    expect(silent.map(stateOf)).toEqual(["down", "held"]);
  });
});
