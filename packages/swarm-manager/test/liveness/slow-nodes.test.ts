import { describe, expect, test } from "vitest";
import { lead, managerId } from "./leader.ts";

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
});
