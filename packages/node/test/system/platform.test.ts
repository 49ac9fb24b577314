import { writeFileSync } from "node:fs";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { isMachineStopping } from "../../src/system/platform.ts";

async function createFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-systemctl-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

const createLogger = () => ({ debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() });

test("the machine stops only if the node is a unit of systemd, and systemd is stopping", async () => {
  const PATH = await createFolder();
  const isStopping = (env: NodeJS.ProcessEnv) =>
    isMachineStopping({ PATH, ...env }, createLogger());
  writeFileSync(join(PATH, "systemctl"), '#!/bin/sh\necho "$STATE"; exit 1\n', { mode: 0o755 });
  // On a busy machine, the script can miss its deadline.
  await expect.poll(() => isStopping({ INVOCATION_ID: "1", STATE: "stopping" })).toBe(true);
  expect(await isStopping({ INVOCATION_ID: "1", STATE: "degraded" })).toBe(false);
  expect(await isStopping({ STATE: "stopping" })).toBe(false);
});

test.for([
  ["ENOENT", "missing"],
  ["ELOOP", "systemctl"],
] as const)(
  "a systemctl that fails with %s is logged, and is no shutdown",
  async ([code, target]) => {
    const PATH = await createFolder();
    const logger = createLogger();
    await symlink(target, join(PATH, "systemctl"));
    expect(await isMachineStopping({ PATH, INVOCATION_ID: "1" }, logger)).toBe(false);
    expect(logger.warn.mock.calls).toMatchObject([[expect.any(String), { error: { code } }]]);
  },
);
