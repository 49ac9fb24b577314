import { expect, test } from "vitest";
import { BoundedMap } from "../../src/internal/bounded-map.ts";

test("a full map drops the key that was set first", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3);
  expect([...map.keys()]).toEqual(["b", "a"]);
  expect([...map.set("c", 4).keys()]).toEqual(["a", "c"]);
});

test("take returns a value only once", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1);
  expect([map.take("a"), map.take("a")]).toEqual([1, undefined]);
});
