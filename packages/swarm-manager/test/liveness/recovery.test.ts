import { describe, expect, test } from "vitest";
import { chunksOf } from "../../src/internal/chunks.ts";
import { lead, managerId } from "./leader.ts";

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
    const { clock, gossip, monitor, ids, first, unplugged, connect, stateOf } = await lead(50);
    unplugged.add(first);
    monitor.sessionsAnnounced({ managerId, sessions: [] });
    gossip.say(first, "dead");
    await clock.advance(14_000);
    for (const id of [managerId, ...ids.slice(1)]) await connect(id);
    await clock.advance(1);
    expect(stateOf(first)).toBe("down");
  });
});

describe("while many nodes answer late", () => {
  test.each([
    ["nothing else happens", false, 0],
    ["slow nodes go silent and return", true, 0],
    ["the leader's timers are late", false, 1_500],
  ])("20 of 2,000 that lose their power are down 30 s later while %s", async (_, flaps, lagMs) => {
    const { clock, lag, ids, report, connect, losePower, stateOf } = await lead(2_000);
    const [lost, slow] = [ids.slice(0, 20), ids.slice(-300)];
    report(slow, 0);
    lag.ms = lagMs;
    for (const id of lost) await losePower(id);
    for (let round = 0; round < 5; round++) {
      expect(lost.filter((id) => stateOf(id) !== "unknown")).toEqual([]);
      const away = flaps ? slow.splice(0, 10) : [];
      await losePower(...away);
      await clock.advance(7_000);
      expect(away.filter((id) => stateOf(id) !== "unknown")).toEqual([]);
      await Promise.all(away.map(connect));
    }
    expect(lost.filter((id) => stateOf(id) === "down")).toHaveLength(20);
  });

  test("each kind of failure has its deadline, however long that goes on", async () => {
    const swarm = await lead(19);
    const { clock, gossip, ids, killed, unplugged, report, close, stateOf } = swarm;
    const failed = ids.slice(0, 3);
    const [crashed = "", lost = "", frozen = ""] = failed;
    report(ids.slice(-2), 0);
    killed.add(crashed);
    close(crashed);
    gossip.say(crashed, "suspect");
    unplugged.add(lost);
    const downAtMs = new Map<string, number>();
    for (let ms = 500; ms <= 620_000; ms += 500) {
      await clock.advance(500);
      report(ids.slice(-2), 0);
      if (ms >= 7_500) report([lost, frozen], ms);
      // Gossip is slow: it misses the lost node only when the leader asks for a probe.
      if (gossip.probed.includes(lost)) gossip.say(lost, "suspect");
      if (ms === 12_000) gossip.say(frozen, "suspect");
      for (const id of failed) {
        if (stateOf(id) === "down" && !downAtMs.has(id)) downAtMs.set(id, ms);
      }
    }
    expect(failed.map((id) => Math.round(downAtMs.get(id)! / 2_000) * 2)).toEqual([2, 44, 614]);
    expect(gossip.probed).not.toContain(frozen);
  });

  test("in a trickle, no running node goes down or gets a write", async () => {
    const { clock, store, gossip, monitor, ids, report } = await lead(1_000);
    const { index } = store.view();
    for (const [round, late] of [...chunksOf(ids.slice(0, 100), 10)].entries()) {
      // The overload grows, and never reaches a tenth of the nodes in a minute.
      const silentMs = round < 2 ? 10_000 : 30_000;
      for (const id of late) gossip.say(id, "suspect");
      report(late, silentMs);
      await clock.advance(silentMs);
      report(late, 0);
      for (const id of late) gossip.say(id, "alive");
    }
    expect(store.view().index).toBe(index);
    await clock.advance(60_000);
    expect(monitor.isRecovering()).toBe(false);
  });
});

test.each([
  ["stall", "ready"],
  ["lose their power", "down"],
])("12 of 200 nodes that suddenly %s are %s after 13.5 s", async (how, state) => {
  const { clock, gossip, ids, unplugged, report, stateOf } = await lead(200);
  const rack = ids.slice(0, 12);
  if (how !== "stall") for (const id of rack) unplugged.add(id);
  report(rack, 11_000);
  await clock.advance(2_500);
  for (const id of rack) gossip.say(id, "suspect");
  report(rack, 13_500);
  await clock.advance(1);
  expect(new Set(rack.map(stateOf))).toEqual(new Set([state]));
});

test("a node with a late session keeps its tasks while others reconnect", async () => {
  const { clock, store, monitor, first, connect, losePower } = await lead(50);
  monitor.sessionsAnnounced({ managerId, sessions: [] });
  await connect(first);
  await losePower(first);
  await clock.advance(29_000);
  expect(store.view().get("node", first)?.status).toMatchObject({
    state: "unknown",
    message: "no session with a manager; the swarm is recovering",
  });
});
