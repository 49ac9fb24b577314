import { type FileHandle, open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { EngineClient } from "../../src/docker/engine/client.ts";
import { openLogFiles } from "../../src/docker/logs/log-files.ts";
import { openFilesIn, testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";

test("a log file whose status cannot be read is closed", async () => {
  const folder = await testFolder();
  const LogPath = join(folder, "id-json.log");
  await writeFile(LogPath, "");
  const container = { LogPath, State: { Status: "running" } };
  const engine = { call: () => Promise.resolve(container) } as unknown as EngineClient;
  await using other = await open(import.meta.filename);
  using stat = vi.spyOn(Object.getPrototypeOf(other) as FileHandle, "stat");
  stat.mockRejectedValue(new Error("EIO"));
  expect(await openLogFiles(engine, ["web"], { signal: never })).toBeUndefined();
  expect(stat).toHaveBeenCalled();
  expect(openFilesIn(folder)).toBe(0);
});
