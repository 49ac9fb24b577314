import type { NodeJson } from "@waggle/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { rollOut, type RolloutOptions } from "../src/rollout.ts";

beforeEach(() => void vi.useFakeTimers({ now: 0, toFake: ["setTimeout", "Date"] }));
afterEach(() => void vi.useRealTimers());

/**
 * Names that start with `m` are managers. A step takes a second, but `slow` takes three, and `bad`
 * fails. Returns the second at which each step started, and the outcome.
 */
async function roll(names: string, options: Partial<RolloutOptions>) {
  const steps = names.split(" ").map((ID) => ({
    node: { ID, ManagerStatus: ID.startsWith("m") ? {} : undefined } as NodeJson,
  }));
  const starts: string[] = [];
  const defaults = { parallelism: 1, groups: [], signal: new AbortController().signal };
  const rolling = rollOut(steps, { ...defaults, ...options }, async ({ node: { ID } }) => {
    starts.push(`${ID}@${Date.now() / 1_000}`);
    await new Promise((resolve) => setTimeout(resolve, ID === "slow" ? 3_000 : 1_000));
    if (ID === "bad") throw new Error("it failed");
  });
  await vi.runAllTimersAsync();
  const { done, failed, notStarted } = await rolling;
  const namesOf = (list: readonly { node: NodeJson }[]) =>
    list.map(({ node }) => node.ID).join(" ");
  const outcome = [done, failed.map(({ step }) => step), notStarted].map(namesOf);
  return { starts: starts.join(" "), outcome };
}

test.each([
  [1, "a b m1", "a@0 b@1 m1@2"],
  [2, "slow a b c d m1 m2", "slow@0 a@0 b@1 c@2 d@3 m1@4 m2@5"],
  [Infinity, "a slow b m1 m2", "a@0 slow@0 b@0 m1@3 m2@4"],
  [3, "a m1 b c", "a@0 m1@1 b@2 c@2"],
])("with a parallelism of %d, %s start as %s", async (parallelism, names, starts) => {
  expect(await roll(names, { parallelism })).toMatchObject({ starts });
});

test("the nodes of a group take turns, and others overtake them", async () => {
  const groups = [new Set(["a", "b", "c"])];
  expect((await roll("a b c d m1", { parallelism: 3, groups })).starts).toBe(
    "a@0 d@0 b@1 c@2 m1@3",
  );
});

test("a failure starts nothing more, and lets the running steps finish", async () => {
  expect((await roll("slow bad a m1", { parallelism: 2 })).outcome).toEqual([
    "slow",
    "bad",
    "a m1",
  ]);
});

test("an abort starts nothing more", async () => {
  const interrupted = new AbortController();
  setTimeout(() => interrupted.abort(), 500);
  const { outcome } = await roll("a b c", { parallelism: 2, signal: interrupted.signal });
  expect(outcome).toEqual(["a b", "", "c"]);
});
