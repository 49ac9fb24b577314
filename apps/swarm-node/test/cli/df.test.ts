import { expect, test } from "vitest";
import { renderDisks } from "../../src/cli/commands/df.ts";

test("names a read-only disk, and prints no size for a disk without a limit", () => {
  const Room = { TotalBytes: 0, FreeBytes: 0, TotalInodes: 0, FreeInodes: 0 };
  const Disks = [{ MountPoint: "/data", Room, ReadOnly: true }];
  const text = renderDisks([{ ID: "a", Hostname: "n1", Disks, Uses: [], Warnings: [] }]);
  expect(text).toMatch(/\/data( +-){4}/);
  expect(text).toContain("Node n1: the disk at /data is read-only.");
});
