import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import { EngineConditions } from "../../src/docker/conditions.ts";
import type { DockerDependencies } from "../../src/docker/dependencies.ts";
import { DISK_CHECK_INTERVAL_MS } from "../../src/limits.ts";
import { createManualClock } from "../support/clock.ts";
import { testFolder } from "../support/folder.ts";

test("the Engine's disk is read-only if ext4 shows emergency_ro, although access succeeds", async () => {
  const rootFolder = await testFolder();
  const stop = new AbortController();
  const table = "1 0 8:1 / / rw,relatime - ext4 /dev/sda1 rw,errors=remount-ro,emergency_ro\n";
  const readFile = vi
    .spyOn(fs, "readFileSync")
    .mockImplementation((path) =>
      String(path).endsWith("/options") ? "rw\nemergency_ro\n" : table,
    );
  syncBuiltinESMExports();
  onTestFinished(() => {
    stop.abort();
    readFile.mockRestore();
    syncBuiltinESMExports();
  });
  const clock = createManualClock();
  const watch = { info: () => ({ rootFolder }), problem: () => undefined };
  const conditions = new EngineConditions({
    watch,
    clock,
    logger: { warn: vi.fn() },
  } as unknown as DockerDependencies);
  conditions.watch("node", vi.fn(), stop.signal);
  await clock.advance(DISK_CHECK_INTERVAL_MS);
  await expect.poll(() => conditions.current()[0]?.message).toContain("is read-only");
});
