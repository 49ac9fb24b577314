import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createCommands } from "../../release/rehearsal-commands.ts";

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "waggle-commands-"));
});
afterEach(() => rmSync(cwd, { recursive: true }));

it("returns the output of a program, and throws all of it if the program fails", async () => {
  const commands = createCommands(process.env, new AbortController().signal);
  const print = "echo printed; echo warned >&2";
  expect(await commands.run("sh", ["-c", print], { cwd })).toBe("printed\n");
  await expect(commands.run("sh", ["-c", `${print}; exit 3`], { cwd })).rejects.toThrow(/warned/);
  await expect(commands.run("./waggle-no-such-program", [], { cwd })).rejects.toThrow(/ENOENT/);
});

it("ends programs with all processes that they started", async () => {
  const interrupted = new AbortController();
  const commands = createCommands(process.env, interrupted.signal);
  const run = commands.run("sh", ["-c", "sleep 1000 & touch started; wait"], { cwd });
  await vi.waitUntil(() => existsSync(join(cwd, "started")), { timeout: 10_000 });
  interrupted.abort();
  // `run` waits until all processes have closed the output, including `sleep`.
  await expect(run).rejects.toThrow(/aborted/);
  await commands.stop();
});
