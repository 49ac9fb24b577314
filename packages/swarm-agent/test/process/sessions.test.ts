import { expect, test } from "vitest";
import { SESSION_INDEX_FRESH_MS } from "../../src/process/limits.ts";
import { createSessionIndex } from "../../src/process/usage.ts";

function setup() {
  const machine = { sessions: new Map<number, number>(), lastPid: 0, nowMs: 0, reads: 0 };
  const start = (pid: number, session: number): void => {
    machine.sessions.set(pid, session);
    machine.lastPid = pid;
  };
  for (let pid = 1; pid <= 500; pid++) start(pid, 1);
  start(600, 600);
  const membersOf = createSessionIndex({
    list: () => Promise.resolve([...machine.sessions.keys()]),
    lastPid: () => Promise.resolve(machine.lastPid),
    sessionOf: (pid) => {
      machine.reads += 1;
      return Promise.resolve(machine.sessions.get(pid) ?? Number.NaN);
    },
    now: () => machine.nowMs,
  });
  return { machine, start, membersOf };
}

test("each process of the machine is read once", async () => {
  const { machine, start, membersOf } = setup();
  await Promise.all([membersOf(600), membersOf(1)]);
  start(601, 600);
  expect(await membersOf(600)).toEqual([600, 601]);
  machine.sessions.delete(601);
  expect(await membersOf(600)).toEqual([600]);
  expect(machine.reads).toBe(502);
});

test("a pid that is used again is read again", async () => {
  const { start, membersOf } = setup();
  await membersOf(600);
  start(7, 600);
  expect(await membersOf(600)).toEqual([600, 7]);
  start(9, 600);
  expect(await membersOf(600)).toEqual([600, 7, 9]);
});

test("after a long pause, all processes are read again", async () => {
  const { machine, start, membersOf } = setup();
  await membersOf(600);
  start(7, 600);
  start(601, 1);
  machine.nowMs += SESSION_INDEX_FRESH_MS;
  expect(await membersOf(600)).toEqual([600, 7]);
});
