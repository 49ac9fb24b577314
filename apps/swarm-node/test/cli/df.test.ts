import { expect, test } from "vitest";
import { renderDisks } from "../../src/cli/commands/df.ts";

test("names a read-only disk, and prints no size for a disk without a limit", () => {
  const Room = { TotalBytes: 0, FreeBytes: 0, TotalInodes: 0, FreeInodes: 0 };
  const Disks = [{ MountPoint: "/data", Room, ReadOnly: true }];
  const text = renderDisks([{ ID: "a", Hostname: "n1", Disks, Uses: [], Warnings: [] }]);
  expect(text).toMatch(/\/data( +-){4}/);
  expect(text).toContain("Node n1: the disk at /data is read-only.");
});

/** The rows of the usage table for a node with volumes of these sizes. */
function usageRows(sizes: (number | null)[], options: Parameters<typeof renderDisks>[1]): string[] {
  const Uses = sizes.map((Bytes, at) => ({
    Kind: "volume",
    Name: `v${at}`,
    MountPoint: "/",
    Bytes,
  }));
  const text = renderDisks([{ ID: "a", Hostname: "n1", Disks: [], Uses, Warnings: [] }], options);
  expect(text.includes("--all")).toBe(text.includes("smaller items"));
  return text.replaceAll(/ +/g, " ").match(/(?<=^n1 ).*/gm) ?? [];
}

test("a terminal shows large and unmeasured items, and sums up the small ones", () => {
  expect(usageRows([1e3, 2e9, null, 2e3, 5e9], { isTerminal: true })).toEqual([
    "volume v4 5.0 GB /",
    "volume v1 2.0 GB /",
    "volume v2 unknown /",
    "- 2 smaller items 3 kB /",
  ]);
});

test("a terminal shows a few rows per node; a pipe and --all show every item in order", () => {
  const sizes = Array.from({ length: 20 }, (_, at) => (at + 1) * 1e9);
  expect(usageRows(sizes, { isTerminal: true })).toHaveLength(5);
  for (const options of [{ isTerminal: false }, { isTerminal: true, all: true }]) {
    const names = usageRows(sizes, options).map((row) => row.split(" ")[1]);
    expect(names).toEqual(sizes.map((_, at) => `v${at}`));
  }
});
