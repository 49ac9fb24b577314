import { expect, test } from "vitest";
import { findEntry } from "../../src/cli/commands/volume-history.ts";

test("a point is not called gone while the node of the points does not answer", () => {
  const history = { Entries: [], Warnings: [] };
  expect(() => findEntry(history, "data", "2cd3585d")).toThrow("volume data has no point 2cd3585d");
  expect(() => findEntry({ ...history, Incomplete: true }, "data", "2cd3585d")).toThrow(
    "the nodes that answer have no point 2cd3585d of volume data",
  );
});
