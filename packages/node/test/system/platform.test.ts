import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isMachineStopping } from "../../src/system/platform.ts";

test("the machine stops only if the node is a unit of systemd, and systemd is stopping", async () => {
  const PATH = await mkdtemp(join(tmpdir(), "waggle-systemctl-"));
  onTestFinished(() => rm(PATH, { recursive: true }));
  const unit = { PATH, INVOCATION_ID: "1" };
  expect(await isMachineStopping(unit)).toBe(false);
  await writeFile(join(PATH, "systemctl"), '#!/bin/sh\necho "$STATE"; exit 1\n', { mode: 0o755 });
  // The script cannot run (ETXTBSY) while a child of another thread still has it open for writing.
  await expect
    .poll(() => isMachineStopping({ ...unit, STATE: "stopping" }), { timeout: 30_000 })
    .toBe(true);
  expect(await isMachineStopping({ ...unit, STATE: "degraded" })).toBe(false);
  expect(await isMachineStopping({ PATH, STATE: "stopping" })).toBe(false);
}, 60_000);
