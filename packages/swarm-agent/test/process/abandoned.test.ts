import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { endAbandonedProcesses, findAbandonedNodes } from "../../src/process/abandoned.ts";
import { logTexts, never, testExecutor, untilLine } from "../support/processes.ts";
import { id, testTask } from "../support/tasks.ts";

function isRunning(pid: string): boolean {
  try {
    return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

/**
 * A node with one task: a shell, a child without the task's variables, and a child in a session of
 * its own.
 */
async function startNode() {
  const nodeId = id(randomBytes(10).toString("hex"));
  const executor = await testExecutor();
  const { directory } = executor;
  onTestFinished(() => endAbandonedProcesses({ nodeId, directory }));
  const daemon = `"${process.execPath}" -p 'c = child_process.spawn("sleep", ["600"], { detached: true, stdio: "ignore" }); c.unref(); c.pid'`;
  const script = `echo $$; env -i /bin/sleep 600 & echo $!; ${daemon}; echo ready; wait`;
  const task = testTask({ id: nodeId, nodeId }, { command: ["sh", "-c", script] });
  const controller = await executor.controller(task);
  await controller.prepare({ signal: never });
  await controller.start({ signal: never });
  await untilLine(controller, "ready");
  const pids = (await logTexts(controller)).slice(0, 3).map((line) => line.replace("stdout ", ""));
  await controller.release();
  return { nodeId, directory, running: () => pids.filter(isRunning).length };
}

describe.skipIf(process.platform !== "linux")("when the folder of an executor was removed", () => {
  test("all processes of its node are found and ended, and none of another node", async () => {
    const [gone, other] = [await startNode(), await startNode()];
    expect(await findAbandonedNodes(gone.directory)).toEqual([]);
    await rm(gone.directory, { recursive: true });
    expect(await findAbandonedNodes(gone.directory)).toEqual([gone.nodeId]);
    expect(await findAbandonedNodes(other.directory)).toEqual([]);
    expect(gone.running()).toBe(3);
    await endAbandonedProcesses(gone);
    await expect.poll(gone.running).toBe(0);
    expect(other.running()).toBe(3);
  });
});
