import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { expect, test, vi } from "vitest";
import { isRunning } from "../src/processes/list-processes.ts";

test("a process runs until it has ended", async () => {
  expect(await isRunning(process.pid)).toBe(true);
  expect(await isRunning(spawnSync("true").pid)).toBe(false);
});

test("a lack of file descriptors is not the end of a process", async () => {
  const read = vi.spyOn(fs, "readFileSync").mockImplementationOnce(() => {
    throw Object.assign(new Error("too many open files"), { code: "EMFILE" });
  });
  syncBuiltinESMExports();
  const answer = isRunning(process.pid);
  read.mockRestore();
  syncBuiltinESMExports();
  expect(await answer).toBe(true);
});
