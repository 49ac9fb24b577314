import { hostname } from "node:os";
import { describe, expect, test } from "vitest";
import { never, runScript, startTask, testExecutor } from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

describe("a process with a host name", { tags: ["hosts", "mount"] }, () => {
  test("has it, and can look it up", async () => {
    const before = hostname();
    const container = { hostname: "db-{{.Task.Slot}}", user: "1234:2345", dir: "/" };
    const output = await runScript("uname -n; printenv HOSTNAME; head -n 1 /etc/hosts", container);
    expect(output).toEqual(["db-3", "db-3", "127.0.1.1 db-3"]);
    expect(hostname()).toBe(before);
  });

  test("stays healthy if it was started without namespaces, as before 0.2.0", async () => {
    const executor = await testExecutor();
    const durations = { intervalMs: 20, timeoutMs: 20_000, startPeriodMs: 0, startIntervalMs: 0 };
    const container = { command: ["sleep", "1000"] };
    await (await startTask(executor, container)).release();
    const healthCheck = { ...durations, test: ["CMD", "true"], retries: 1 };
    const task = testTask({}, { ...container, hostname: "db", healthCheck });
    const next = await executor.controller(task);
    await expect(next.start({ signal: never })).resolves.toBeUndefined();
    await next.remove();
  });
});
