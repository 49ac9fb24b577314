import type { Random, RegisterOutput } from "@waggle/simkit";
import { checkLinearizable, createRandom, mapModel } from "@waggle/simkit";
import { expect, test } from "vitest";
import { type ClientOperation, withKnownOutcomes } from "./known-outcomes.ts";

const HISTORIES = 5_000;

const verdictOf = (history: readonly ClientOperation[]) => checkLinearizable(mapModel(), history);

function operation(
  what: ClientOperation["input"]["operation"],
  output: RegisterOutput | undefined,
  [calledAt, returnedAt]: readonly [number, number],
): ClientOperation {
  return { client: "c", input: { key: "k", operation: what }, output, calledAt, returnedAt };
}

/** A few calls on one key with any outputs, right or wrong, each at any time. */
function drawHistory(random: Random): ClientOperation[] {
  const values = Array.from({ length: 2 + random.integer(5) }, (_, at) => `v${at}`);
  const any = (): string => random.pick(["", ...values]);
  return values.map((value) => {
    const calledAt = random.integer(12);
    const times = [calledAt, calledAt + 1 + random.integer(5)] as const;
    const output = random.chance(0.5) ? true : undefined;
    const choice = random.next();
    if (choice < 0.4) return operation({ kind: "read" }, any(), times);
    if (choice < 0.7) return operation({ kind: "write", value }, output, times);
    return operation({ kind: "compare-and-set", expected: any(), value }, output, times);
  });
}

test("a history is linearizable with the known outcomes exactly if it is without them", () => {
  const random = createRandom(1);
  const counts = { linearizable: 0, violation: 0, undecided: 0 };
  for (let count = 0; count < HISTORIES; count += 1) {
    const history = drawHistory(random);
    const { kind } = verdictOf(history);
    counts[kind] += 1;
    expect([history, verdictOf(withKnownOutcomes(history)).kind]).toEqual([history, kind]);
  }
  expect(Math.min(counts.linearizable, counts.violation)).toBeGreaterThan(HISTORIES / 10);
});

test("a lost write, a value that was never written and a stale read are violations", () => {
  const write = operation({ kind: "write", value: "a" }, true, [0, 1]);
  const maybe = operation({ kind: "write", value: "b" }, undefined, [2, 3]);
  const read = (found: string, at: number) => operation({ kind: "read" }, found, [at, at + 1]);
  const kindOf = (...history: ClientOperation[]) => verdictOf(withKnownOutcomes(history)).kind;
  expect(kindOf(write, maybe, read("a", 4), read("b", 6))).toBe("linearizable");
  expect(kindOf(write, maybe, read("", 4))).toBe("violation");
  expect(kindOf(write, maybe, read("c", 4))).toBe("violation");
  expect(kindOf(write, maybe, read("b", 4), read("a", 6))).toBe("violation");
});

test("a failed compare-and-set counts as a read", () => {
  const write = operation({ kind: "write", value: "a" }, true, [0, 1]);
  const swap = (found: string) =>
    operation({ kind: "compare-and-set", expected: "x", value: "b" }, found, [2, 3]);
  expect(verdictOf(withKnownOutcomes([write, swap("a")])).kind).toBe("linearizable");
  expect(verdictOf(withKnownOutcomes([write, swap("")])).kind).toBe("violation");
});
