import type { RestartPolicy, TaskState } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { allowsRestart, whyWaiting } from "../../src/isolation/restart-rules.ts";
import { testTask } from "../support/tasks.ts";

function allows(policy: Partial<RestartPolicy>, state: TaskState, endsMs = [0], restarts = 0) {
  const task = testTask();
  const restart = { condition: "any", delayMs: 5, maxAttempts: 0, windowMs: 0, ...policy } as const;
  const earlier = endsMs.slice(0, -1);
  const localRestarts = { count: earlier.length, endedAtMs: 0, error: "" };
  const status = { ...task.status, state, timestampMs: endsMs.at(-1)!, localRestarts };
  return allowsRestart({ ...task, restarts, spec: { ...task.spec, restart } }, status, earlier);
}

test.each([
  ["any", ["complete", "failed", "rejected"]],
  ["on-failure", ["failed", "rejected"]],
  ["none", []],
] as const)("the condition %s restarts tasks in the states %j", (condition, states) => {
  const ends = ["complete", "shutdown", "failed", "rejected", "orphaned"] as const;
  expect(ends.filter((state) => allows({ condition }, state))).toEqual(states);
});

test("attempts by the managers and by the node add up", () => {
  expect(allows({ maxAttempts: 3 }, "failed", [0, 1], 1)).toBe(true);
  expect(allows({ maxAttempts: 3 }, "failed", [0, 1, 2], 1)).toBe(false);
});

test("an interruption needs no attempt, and uses up none", () => {
  const plain = testTask();
  const restart = { condition: "any", delayMs: 5, maxAttempts: 1, windowMs: 0 } as const;
  const task = { ...plain, spec: { ...plain.spec, restart } };
  const localRestarts = { count: 2, interruptions: 2, endedAtMs: 0, error: "" };
  const failed = { ...task.status, state: "failed", localRestarts } as const;
  expect(allowsRestart(task, failed, [])).toBe(true);
  const spent = { ...task, restarts: 1 };
  expect(allowsRestart(spent, failed, [])).toBe(false);
  expect(allowsRestart(spent, { ...failed, reason: "interrupted" }, [])).toBe(true);
});

test("with a window, only recent attempts count, and delays are not part of it", () => {
  const policy = { maxAttempts: 2, windowMs: 100 };
  expect(allows(policy, "failed", [0, 10])).toBe(true);
  expect(allows(policy, "failed", [0, 10, 109])).toBe(false);
  expect(allows(policy, "failed", [0, 10, 110])).toBe(true);
  expect(allows(policy, "failed", [0, 200, 210, 220])).toBe(false);
});

test.each(["isRebooted", "wasFoundStopped", "isCutOff"])(
  "with %s, an only replica waits, and a global task or one of many does not",
  (doubt) => {
    const sure = { isRebooted: false, wasFoundStopped: false, isCutOff: false };
    const now = { ...sure, resumeTasks: "safe", [doubt]: true } as const;
    const only = { ...testTask(), slot: 1 };
    expect(whyWaiting(only, now)).toMatch(/only replica/);
    expect(whyWaiting(only, { ...sure, resumeTasks: "none" })).toBeUndefined();
    expect(whyWaiting(only, { ...now, resumeTasks: "all" })).toBeUndefined();
    expect(whyWaiting({ ...only, slot: 0 }, now)).toBeUndefined();
    expect(whyWaiting({ ...only, isOneOfMany: true }, now)).toBeUndefined();
  },
);
