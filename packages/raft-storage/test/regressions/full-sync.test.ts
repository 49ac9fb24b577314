import { expect, test } from "vitest";
import { directFlags } from "../../src/file/vfs/node-vfs.ts";

// Node's fdatasync asks macOS for F_FULLFSYNC; a file opened with O_DSYNC does not.
test("etcd 8b6de5f85: on macOS, a sync also flushes the drive's cache", () => {
  expect(directFlags("linux")).toBeDefined();
  expect(directFlags("darwin")).toBeUndefined();
});
