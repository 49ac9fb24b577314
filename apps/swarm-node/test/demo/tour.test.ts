import { afterEach, expect, it, vi } from "vitest";
import { playTour } from "../../src/demo/tour.ts";
import { manager, snapshot, task } from "./snapshots.ts";

afterEach(() => void vi.useRealTimers());

const BEFORE = snapshot([manager("a", "leader"), manager("b", "follower")], [task("1")]);
const DEAD = { ...manager("a"), gossip: "dead" };
const DOWN = { ...DEAD, state: "down" };
const LEADER = manager("b", "leader");

it.each([
  ["a leader among the survivors", snapshot([DOWN, manager("b", "candidate")], [])],
  ["gossip to declare host-a dead", snapshot([manager("a"), LEADER], [])],
  ["host-a to be marked as down", snapshot([DEAD, LEADER], [])],
  ["the tasks of host-a to move", snapshot([DOWN, LEADER], [task("1")])],
  ["the tasks of host-a to move", snapshot([DOWN, LEADER], [])],
])("the tour fails when it times out waiting for %s", async (outcome, after) => {
  vi.useFakeTimers();
  let swarm = BEFORE;
  const tour = playTour({
    refresh: () => {
      vi.advanceTimersByTime(1_000);
      return Promise.resolve(swarm);
    },
    isServing: () => Promise.resolve(true),
    kill: () => (swarm = after),
    scale: () => Promise.resolve(),
    log: () => undefined,
  });
  await expect(tour).rejects.toThrow(`waiting for ${outcome}.`);
});
