import { expect, test } from "vitest";
import { judgeAccusation } from "../../../src/core/members/precedence.ts";
import type { MemberState } from "../../../src/index.ts";

const table: readonly (readonly [MemberState, "suspect" | "dead", string])[] = [
  ["alive", "suspect", "ignore suspect suspect"],
  ["alive", "dead", "ignore bury bury"],
  ["suspect", "suspect", "ignore confirm suspect"],
  ["suspect", "dead", "ignore bury bury"],
  ["dead", "suspect", "ignore ignore ignore"],
  ["dead", "dead", "ignore ignore ignore"],
  ["left", "suspect", "ignore ignore ignore"],
  ["left", "dead", "ignore ignore ignore"],
];

test.each(table)("a member that is %s, accused as %s: %s", (state, type, expected) => {
  const verdicts = [4, 5, 6].map((incarnation) =>
    judgeAccusation({ state, incarnation: 5 }, { type, incarnation }),
  );
  expect(verdicts.join(" ")).toBe(expected);
});
