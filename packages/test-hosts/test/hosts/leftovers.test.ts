// @module-tag engines
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { createHosts } from "../../src/index.ts";
import { findTraces, type Traces } from "./traces.ts";

test("the next hosts remove the leftovers of a killed process, and nothing else", async () => {
  // Where no other test makes hosts, which would remove it first.
  const folder = await mkdtemp(join(tmpdir(), "w"));
  vi.stubEnv("TMPDIR", folder);
  try {
    await using bystander = await createHosts({ count: 1, engines: false });
    const script = join(import.meta.dirname, "abandon.ts");
    const child = spawn(process.execPath, ["--conditions=@waggle/source", script], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const [line] = (await once(child.stdout, "data")) as [Buffer];
    const left = JSON.parse(line.toString()) as Traces;
    child.kill("SIGKILL");
    await once(child, "exit");
    expect((await findTraces(left)).join("\n")).toContain("(sleep)");

    await using next = await createHosts({ count: 1, engines: false });
    expect(await findTraces(left)).toEqual([]);
    expect(await bystander.get("h1").run(["hostname"])).toBe("h1\n");
    expect(await next.get("h1").run(["hostname"])).toBe("h1\n");
  } finally {
    vi.unstubAllEnvs();
    await rm(folder, { recursive: true });
  }
});
