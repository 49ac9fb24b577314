import { expect, test } from "vitest";
import { never, startTask, testExecutor, untilLine } from "../support/processes.ts";

const step = { signal: never };

test.runIf(process.platform === "linux")("the use of a task includes its children", async () => {
  const work = "while (process.cpuUsage().user < 300_000);";
  const hold = "kept = Buffer.alloc(100e6, 1); console.log('ready'); setInterval(() => {}, 1e3)";
  const controller = await startTask(await testExecutor(), {
    command: ["sh", "-c", '"$0" -e "$1"; "$0" -e "$2" & wait', process.execPath, work, hold],
  });
  await untilLine(controller, "ready");
  const usage = await controller.usage!(step);
  expect(usage?.cpuMs).toBeGreaterThanOrEqual(290);
  expect(usage?.memoryBytes).toBeGreaterThan(100e6);
  expect(usage?.memoryBytes).toBeLessThan(250e6);
  await controller.terminate();
  await expect.poll(async () => (await controller.usage!(step))?.memoryBytes ?? 0).toBe(0);
});
