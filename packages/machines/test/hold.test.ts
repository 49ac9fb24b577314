import type { NodeJson } from "@waggle/client";
import { expect, test } from "vitest";
import { planHoldChanges, planRollback } from "../src/hold.ts";
import { parseHold } from "../src/setup-messages.ts";

const release = { name: "new" };
const holdOf = (nodeId: string) => ({ release: "old", nodeId, wasManager: true, stateVersion: 18 });
const plain = (ID: string, current: string) => ({
  node: { ID, ManagerStatus: {} } as NodeJson,
  current,
  hold: undefined,
});
const held = (id: string, more = {}) => ({ ...plain(id, "new"), hold: { ...holdOf(id), ...more } });

test("an update that is resumed without --hold stays held, and keeps the first release", () => {
  expect(planHoldChanges([plain("a", "old")], 18, { release })[0]?.holdChange).toBeUndefined();
  const steps = planHoldChanges([held("a"), plain("b", "old")], 18, { release: { name: "fix" } });
  expect(steps.map(({ holdChange }) => holdChange)).toEqual(
    ["a", "b"].map((id) => ({ type: "hold", hold: holdOf(id) })),
  );
});

test("--hold needs an earlier release, and --finalize installs no other one", () => {
  expect(() => planHoldChanges([plain("a", "new")], 19, { release, hold: true })).toThrow(
    "no earlier release",
  );
  expect(() =>
    planHoldChanges([held("a"), plain("b", "old")], 18, { release, finalize: true }),
  ).toThrow("new: b.");
});

test("a rollback leaves out the machines that the update did not reach", () => {
  expect(planRollback([held("a"), plain("b", "old")], 18).map(({ node }) => node.ID)).toEqual([
    "a",
  ]);
});

test.each([
  ["no update is held", [plain("a", "new")]],
  ["no update is held", [held("a", { nodeId: "other" })]],
  ["has risen to 18", [held("a", { stateVersion: 17 })]],
  ["became managers", [held("a", { wasManager: false })]],
  ["hold no earlier release: b", [held("a"), plain("b", "new")]],
])("a rollback is refused: %s", (message, machines) => {
  expect(() => planRollback<(typeof machines)[number]>(machines, 18)).toThrow(message);
});

test("a damaged record is no hold", () => {
  expect(parseHold(JSON.stringify(holdOf("a")))).toEqual(holdOf("a"));
  for (const text of ["", "null", "{}", JSON.stringify({ ...holdOf("a"), release: "../x" })]) {
    expect(parseHold(text)).toBeUndefined();
  }
});

test("an update that 0.30.0 holds is neither continued nor rolled back", () => {
  const machines = [held("a", { release: "0.29.0-0123456789ab" })];
  const advice = /still held. Nothing was changed. Use swarm-node 0.30.0/;
  expect(() => planHoldChanges(machines, 18, { release })).toThrow(advice);
  expect(() => planHoldChanges(machines, 18, { release, finalize: true })).toThrow(advice);
  expect(() => planRollback(machines, 18)).toThrow(advice);
  expect(planHoldChanges(machines, 19, { release })[0]?.holdChange).toEqual({ type: "finalize" });
  expect(planRollback([held("a", { release: "0.30.0-0123456789ab" })], 18)).toHaveLength(1);
});
