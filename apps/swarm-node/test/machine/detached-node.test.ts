import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DetachedNode } from "../../src/machine/detached-node.ts";
import { listProcesses } from "../../src/processes/list-processes.ts";
import { folderWith } from "../../../../packages/deploy/test/shipping.ts";

async function setup(files?: Readonly<Record<string, string>>) {
  const folder = await folderWith(files);
  const node = new DetachedNode(folder, folder);
  const start = (...command: [string, ...string[]]) => node.start(command, join(folder, "socket"));
  return { folder, start };
}

test("a program that cannot be started is an error", async () => {
  const { folder, start } = await setup();
  await expect(start(join(folder, "missing"))).rejects.toThrow(/does not start: .*missing ENOENT/);
});

test("a node that ends is explained by its own last words, not by those of an earlier one", async () => {
  const { start } = await setup();
  await expect(start("sh", "-c", "echo one; echo two")).rejects.toThrow(/log ends with: two$/);
  await expect(start("sh", "-c", "exit 1")).rejects.toThrow(/has written nothing to .*log/);
});

test("a node whose pid cannot be stored is ended, because no later run would find it", async () => {
  const { folder, start } = await setup();
  await mkdir(join(folder, "node.pid"));
  await expect(start(process.execPath, "-e", "setTimeout(Date, 20e3)", folder)).rejects.toThrow(
    "EISDIR",
  );
  const left = async () =>
    (await listProcesses()).filter(({ command }) => command.endsWith(folder));
  await expect.poll(left).toEqual([]);
});
