import { expect, test } from "vitest";
import { LargeMap } from "../../src/core/large-map.ts";

test("holds the same as a Map while it grows beyond its first part and shrinks again", () => {
  const keys = Array.from({ length: 70_000 }, (_, n) => `k${n}`);
  const map = new LargeMap<number>();
  const model = new Map<string, number>();
  const steps = [
    [keys, 0],
    [keys.slice(65_000, 66_000), undefined],
    [keys.slice(64_000), 1],
    [keys.slice(60_000, -1), undefined],
    [keys.slice(60_000), undefined],
    [keys.slice(63_000), 2],
  ] as const;
  for (const [changed, value] of steps) {
    for (const each of [map, model]) {
      for (const key of changed) {
        if (value === undefined) each.delete(key);
        else each.set(key, value);
      }
    }
    expect(keys.find((key) => map.get(key) !== model.get(key))).toBeUndefined();
  }
});
