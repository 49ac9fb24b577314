import { afterEach, expect, test, vi } from "vitest";
import { readTime } from "../../src/cli/arguments.ts";
import { findEntry } from "../../src/cli/commands/volume-history.ts";

afterEach(() => void vi.unstubAllEnvs());

const Node = { ID: "b", Hostname: "b", State: "active" };
const pointAt = (Time: string) => ({
  ID: `at ${Time}`,
  Time,
  Node,
  Store: "store",
  Volume: "data",
  Others: [],
});
const [late, early] = [pointAt("2024-03-01T20:00:00Z"), pointAt("2024-03-01T10:00:00Z")];
const history = { Entries: [late, early], Warnings: [] };

test("a date alone is local midnight", () => {
  vi.stubEnv("TZ", "Asia/Tokyo");
  expect(readTime("2024-03-02")).toBe(readTime("2024-03-02T00:00:00"));
  expect(readTime("2024-03-02T00:00:00Z")).toBe("1709337600");
});

test.each([
  "2023-02-29",
  "2024-04-31T10:00:00Z",
  "2024-02-30 10:00",
  "2024-13-01",
  "2024-03-01T25:00",
])("%s is no time", (text) => {
  expect(() => readTime(text)).toThrow("expected a time");
  expect(() => findEntry(history, "data", text)).toThrow("that is no time");
});

test("a time in the future selects no point, unless the clock of a node has reached it", () => {
  const ahead = pointAt("2999-01-01T00:00:00Z");
  expect(() => findEntry(history, "data", ahead.Time)).toThrow(/in the future.*Nothing changed/);
  expect(findEntry({ ...history, Entries: [ahead] }, "data", ahead.Time)).toBe(ahead);
  for (const text of ["0s", "latest"]) expect(findEntry(history, "data", text)).toBe(late);
});

test("a node that does not answer matters only if it may have a better point", () => {
  const unknown = { ...history, Incomplete: true };
  const older = { ...unknown, CompleteAfter: "2024-03-01T15:00:00Z" };
  for (const text of ["latest", "1h"]) expect(findEntry(older, "data", text)).toBe(late);
  expect(() => findEntry(older, "data", "2024-03-01T16:00:00Z")).toThrow("not all points");
  expect(() => findEntry(unknown, "data", "latest")).toThrow("not all points");
});
