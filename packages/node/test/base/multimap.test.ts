import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import { Multimap } from "../../src/base/multimap.ts";

test("a group behaves like a set while it grows and shrinks", () => {
  const random = createRandom(1);
  const multimap = new Multimap<number>();
  const model = new Set<number>();
  for (let step = 0; step < 1_000; step++) {
    const value = Math.floor(random.next() * 12);
    const isIn = step % 100 < 30 && random.next() < 0.9;
    multimap.set("key", value, isIn);
    if (isIn) model.add(value);
    else model.delete(value);
    expect([multimap.has("key"), ...multimap.get("key")]).toEqual([model.size > 0, ...model]);
  }
});
