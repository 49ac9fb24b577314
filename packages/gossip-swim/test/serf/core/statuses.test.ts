import { expect, test } from "vitest";
import { Statuses } from "../../../src/serf/core/statuses.ts";

const intent = (type: "join" | "leave", time: number, prune = false) =>
  ({ type, name: "b", time, prune }) as const;

/** A member that came to a status, the last intent being of time 5. */
function heldAs(status: string): Statuses {
  const statuses = new Statuses();
  statuses.join("b", 0);
  const isTold = status === "leaving" || status === "left";
  statuses.handleIntent(intent(isTold ? "leave" : "join", 5), 0);
  if (status === "left" || status === "failed") statuses.markGone("b");
  expect(statuses.get("b")).toBe(status);
  return statuses;
}

test.each([
  // held as, intent, what it is then, what to do
  ["alive", "join", "alive", "news"],
  ["alive", "leave", "leaving", "news"],
  ["leaving", "join", "alive", "news"],
  ["leaving", "leave", "leaving", "news"],
  ["failed", "join", "failed", "news"],
  ["failed", "leave", "left", "left"],
  ["left", "join", "left", "news"],
  ["left", "leave", "left", "news"],
] as const)("%s, and a later %s intent: %s", (before, type, after, outcome) => {
  const statuses = heldAs(before);
  expect(statuses.handleIntent(intent(type, 5), 0)).toBe("old");
  expect(statuses.get("b")).toBe(before);
  expect(statuses.handleIntent(intent(type, 6), 0)).toBe(outcome);
  expect(statuses.get("b")).toBe(after);
  // The same again: nothing is passed on for ever.
  expect(statuses.handleIntent(intent(type, 6), 0)).toBe("old");
});

test("a member has left after a leave message, and has failed without one", () => {
  expect(heldAs("leaving").markGone("b")).toBe("left");
  expect(heldAs("alive").markGone("b")).toBe("failed");
  expect(heldAs("left").markGone("b")).toBeUndefined();
  const back = heldAs("left");
  back.join("b", 0);
  expect(back.get("b")).toBe("alive");
  expect(back.handleIntent(intent("leave", 5), 0)).toBe("old");
});

test("an intent that comes before its member is applied to it", () => {
  const statuses = new Statuses();
  expect(statuses.handleIntent(intent("leave", 7), 0)).toBe("news");
  statuses.join("b", 0);
  expect(statuses.all).toEqual([["b", expect.objectContaining({ status: "leaving", time: 7 })]]);
});

test("a peer's leave of the same time turns failed into left, but does not affect an alive member", () => {
  const failed = heldAs("failed");
  expect(failed.handleStateIntent(intent("join", 5), 0)).toBe("old");
  expect(failed.handleStateIntent(intent("leave", 5), 0)).toBe("left");
  expect(failed.get("b")).toBe("left");
  const back = heldAs("left");
  back.join("b", 0);
  expect(back.handleStateIntent(intent("leave", 5), 0)).toBe("old");
  expect(back.get("b")).toBe("alive");
});

test("a leave message counts although a peer's state reported a join of the same time", () => {
  const statuses = heldAs("alive");
  // Serf's agent reports this about a leaving member.
  expect(statuses.handleStateIntent(intent("join", 6), 0)).toBe("news");
  expect(statuses.handleIntent(intent("leave", 6), 0)).toBe("news");
  expect(statuses.get("b")).toBe("leaving");
  expect(statuses.handleIntent(intent("leave", 6), 0)).toBe("old");
});

test("a pruned member is forgotten when it is gone", () => {
  const failed = heldAs("failed");
  failed.handleIntent(intent("leave", 6, true), 0);
  expect(failed.get("b")).toBeUndefined();
  const alive = heldAs("alive");
  alive.handleIntent(intent("leave", 6, true), 0);
  expect(alive.get("b")).toBe("leaving");
  expect(alive.markGone("b")).toBe("left");
  expect(alive.get("b")).toBeUndefined();
});

test("members that SWIM has forgotten are forgotten", () => {
  const statuses = heldAs("left");
  statuses.join("c", 0);
  statuses.retainMembers((name) => name === "c");
  expect(statuses.all.map(([name]) => name)).toEqual(["c"]);
});
