import { expect, test } from "vitest";
import { FairQueue } from "../../src/internal/fair-queue.ts";

function waiting(...items: string[]): FairQueue<string> {
  const all = new FairQueue<string>();
  for (const item of items) all.add(item[0]!, item);
  return all;
}

test("sources take turns, each in its order of arrival", () => {
  const all = waiting("a1", "a2", "a3", "b1", "c1", "b2");
  expect(Array.from({ length: 7 }, () => all.takeNext())).toEqual([
    "a1",
    "b1",
    "c1",
    "a2",
    "b2",
    "a3",
    undefined,
  ]);
});

test("only a source with more than its share makes room for another one", () => {
  const all = waiting("b1", "a1", "a2", "a3");
  expect(["a", "b", "b", "c", "c"].map((source) => all.takeSurplus(source))).toEqual([
    undefined,
    "a1",
    undefined,
    "a2",
    undefined,
  ]);
  expect([...all]).toEqual(["b1", "a3"]);
});
