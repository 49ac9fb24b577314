import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { expect, onTestFinished, test } from "vitest";
import { createProcessTable } from "../../src/process/identity.ts";
import { launch } from "../../src/process/launch.ts";
import { createTaskFiles } from "../../src/process/task-files.ts";
import { testFolder } from "../support/folder.ts";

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
