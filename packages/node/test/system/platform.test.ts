import { writeFileSync } from "node:fs";
import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isMachineStopping } from "../../src/system/platform.ts";

async function createFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-systemctl-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

test("the machine stops only if the node is a unit of systemd, and systemd is stopping", async () => {
  const PATH = await createFolder();
  const unit = { PATH, INVOCATION_ID: "1" };
  expect(await isMachineStopping(unit)).toBe(false);
  writeFileSync(join(PATH, "systemctl"), '#!/bin/sh\necho "$STATE"; exit 1\n', { mode: 0o755 });
  // On a busy machine, the script can miss its deadline.
  await expect.poll(() => isMachineStopping({ ...unit, STATE: "stopping" })).toBe(true);
  expect(await isMachineStopping({ ...unit, STATE: "degraded" })).toBe(false);
  expect(await isMachineStopping({ PATH, STATE: "stopping" })).toBe(false);
});

test("the machine does not count as stopping if systemctl cannot start", async () => {
  const PATH = await createFolder();
  await symlink("systemctl", join(PATH, "systemctl"));
  expect(await isMachineStopping({ PATH, INVOCATION_ID: "1" })).toBe(false);
});
