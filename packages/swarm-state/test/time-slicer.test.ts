import { expect, test } from "vitest";
import { type TimeSliceClock, TimeSlicer } from "../src/helpers/time-slicer.ts";

const TURN_MS = 6;

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A clock on which work takes time, and whose timers fire when they are told to. */
function openTurns(turnMs = TURN_MS, piecesMax?: number) {
  let nowMs = 0;
  let timers: (() => void)[] = [];
  const clock: TimeSliceClock = {
    now: () => nowMs,
    nextTurn: (call) => {
      timers.push(call);
      return () => (timers = timers.filter((each) => each !== call));
    },
  };
  const turns = new TimeSlicer(clock, turnMs, piecesMax);
  const done: string[] = [];
  const work = async (name: string, durationMs: number): Promise<void> => {
    await turns.pause();
    nowMs += durationMs;
    done.push(name);
  };
  const nextTurn = async (): Promise<readonly string[]> => {
    for (const call of timers.splice(0)) call();
    await settle();
    return done.splice(0);
  };
  return { turns, work, nextTurn, timers: () => timers.length };
}

test("work runs at once until the budget is used; the rest follows in order in later turns", async () => {
  const { work, nextTurn, timers } = openTurns();
  const half = TURN_MS / 2;
  const all = ["a", "b", "c", "d", "e"].map((name) => work(name, half));
  // The first five enter before any of them has worked.
  await Promise.all(all);
  expect(await nextTurn()).toEqual(["a", "b", "c", "d", "e"]);
  await work("long", TURN_MS);
  const later = ["f", "g", "h"].map((name) => work(name, half));
  await settle();
  expect(await nextTurn()).toEqual(["long", "f", "g"]);
  expect(await nextTurn()).toEqual(["h"]);
  await Promise.all(later);
  await nextTurn();
  expect(timers()).toBe(0);
});

test("a turn also ends after the given number of pieces", async () => {
  const { work, nextTurn } = openTurns(TURN_MS, 2);
  const all = ["a", "b", "c", "d", "e"].map((name) => work(name, 0));
  expect(await nextTurn()).toEqual(["a", "b", "c", "d"]);
  expect(await nextTurn()).toEqual(["e"]);
  await Promise.all(all);
});

test("stop resumes waiting work, and later work does not wait", async () => {
  const { turns, work, timers } = openTurns();
  await work("long", TURN_MS);
  const waiting = work("waiting", 1);
  turns.stop();
  await waiting;
  await work("late", TURN_MS);
  await work("later", 1);
  expect(timers()).toBe(0);
});

test("each turn runs one piece of work, even without a budget", async () => {
  const { work, nextTurn } = openTurns(0);
  const all = ["a", "b", "c"].map((name) => work(name, 1));
  expect(await nextTurn()).toEqual(["a", "b"]);
  expect(await nextTurn()).toEqual(["c"]);
  await Promise.all(all);
});
