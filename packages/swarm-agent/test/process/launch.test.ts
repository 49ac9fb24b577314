import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdir } from "node:fs/promises";
import { expect, onTestFinished, test } from "vitest";
import { createProcessTable } from "../../src/process/identity.ts";
import { launch } from "../../src/process/launch.ts";
import { createTaskFiles } from "../../src/process/task-files.ts";
import { openFilesIn, testFolder } from "../support/folder.ts";

test("tasks that start at once leave the event loop to other work in between", async () => {
  const folders = await Promise.all(Array.from({ length: 20 }, () => testFolder()));
  let inThisTurn = 0;
  const counts: number[] = [];
  const onSpawn = (): void => {
    counts.push(++inThisTurn);
    setImmediate(() => (inThisTurn = 0));
  };
  subscribe("child_process", onSpawn);
  onTestFinished(() => void unsubscribe("child_process", onSpawn));
  const command = { argv: ["true"], environment: {}, cwd: "/", enter: [], keepsOutput: false };
  const run = (folder: string) =>
    new Promise<void>((onExit, fail) => {
      launch(createTaskFiles(folder, createProcessTable()), command, onExit).catch(fail);
    });
  await Promise.all(folders.map(run));
  expect(counts).toHaveLength(20);
  // The count may be reset only after the first start of the next event-loop iteration.
  expect(Math.max(...counts)).toBeLessThanOrEqual(2);
});

test("if the second output file cannot be opened, the first is closed", async () => {
  const folder = await testFolder();
  const files = createTaskFiles(folder, createProcessTable());
  await mkdir(files.stderr, { recursive: true });
  const command = { argv: ["true"], environment: {}, cwd: "/", enter: [], keepsOutput: true };
  await expect(launch(files, command, () => undefined)).rejects.toThrow("EISDIR");
  expect(openFilesIn(folder)).toBe(0);
});
