import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { createSpaceMeter } from "../../src/system/disk-space.ts";

test("a folder that cannot be measured does not hide the others", async () => {
  const measure = createSpaceMeter(60_000);
  expect(await measure(["/no/such/folder"])).toBeUndefined();
  const space = await measure(["/no/such/folder", tmpdir()]);
  expect(space?.FreeBytes).toBeGreaterThan(0);
  expect(space?.TotalBytes).toBeGreaterThanOrEqual(space!.FreeBytes);
});
