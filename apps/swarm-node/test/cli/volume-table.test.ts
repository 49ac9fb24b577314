import type { PinnedVolumeJson } from "@waggle/client";
import { expect, test } from "vitest";
import { newerDataWarnings, releaseText } from "../../src/cli/commands/volume-warnings.ts";
import { renderVolumes } from "../../src/cli/commands/volume-table.ts";
import { sizeText } from "../../src/io/output.ts";

const [own, former] = ["a", "b"].map((ID) => ({ ID, Hostname: `host-${ID}`, State: "active" }));
const volume: PinnedVolumeJson = {
  Name: "shop_data",
  Node: own!,
  Services: ["shop_db"],
  FormerNodes: [former!],
  Copies: [{ Node: own!, Bytes: 2_000, ChangedAt: "2027-01-15T08:00:00.5Z" }, { Node: former! }],
  Standby: { State: "late" },
};

function cellsByColumn(isTerminal: boolean): (string | undefined)[][] {
  const lines = renderVolumes([volume], { isTerminal }).split("\n");
  const [head = [], row = []] = lines.map((line) => line.split(/ {2,}/));
  return head.map((heading, column) => [heading, row[column]]);
}

test("a pipe gets the columns in the order in which releases have added them", () => {
  expect(cellsByColumn(false)).toEqual([
    ["NAME", "shop_data"],
    ["NODE", "host-a"],
    ["SERVICES", "shop_db"],
    ["FORMER NODES", "host-b"],
    ["STATUS", "pinned"],
    ["SIZE", sizeText(2_000)],
    ["STANDBY", "late"],
    ["OTHER COPIES", "host-b"],
    ["CHANGED", "host-a 2027-01-15T08:00:00Z"],
  ]);
});

test("a terminal gets the status last, where it is never cut", () => {
  expect(cellsByColumn(true).at(-1)).toEqual(["STATUS", "pinned"]);
});

const withNewerCopy: PinnedVolumeJson = {
  ...volume,
  Copies: [
    { Node: own!, ChangedAt: "2020-01-01T00:00:00Z" },
    { Node: former!, ChangedAt: "2020-01-02T00:00:00Z", MayBeNewer: true },
  ],
};

test.each([true, false])(
  "a newer copy does not pass for an old one (terminal: %s)",
  (isTerminal) => {
    expect(renderVolumes([withNewerCopy], { isTerminal }).replaceAll(/\s+/g, " ")).toContain(
      "pinned; the copy on host-b may be newer",
    );
  },
);

test("a move warns only if it gives up the newer data", () => {
  const warnings = (targetId: string, replace: boolean) =>
    newerDataWarnings([withNewerCopy], { name: "shop_data", targetId, replace }).join();
  expect(warnings("b", true)).toMatch(/newer data .* copy on node host-b .* is deleted/);
  expect(warnings("a", false)).toMatch(/newer data .* copy on node host-b .* no task uses it/);
  expect(warnings("b", false)).toBe("");
});

test("a release names the copies that stay, and the newest one", () => {
  expect(releaseText("shop_data", [withNewerCopy])).toMatch(
    /host-a \(.*\)\.\n.*host-b .* It is the newest/,
  );
});
