import { execFile } from "node:child_process";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const run = promisify(execFile);
const script = resolve(import.meta.dirname, "../../hosts.ts");

test(
  "hosts continue to run after the command, until they are removed",
  { tags: ["engines"] },
  async () => {
    // Uses its own folder, so that hosts of the user who runs this test stay.
    const TMPDIR = await mkdtemp(join(tmpdir(), "w"));
    const hosts = async (...args: string[]): Promise<string> => {
      const argv = ["--conditions=@waggle/source", script, ...args];
      return (await run(process.execPath, argv, { env: { ...process.env, TMPDIR } })).stdout;
    };
    try {
      const [docker, ...args] = /docker -H .* ps/.exec(await hosts("up", "1"))![0].split(" ");
      expect((await run(docker!, args)).stdout).toContain("CONTAINER ID");
      expect(await hosts("down")).toContain("removed");
      expect(await readdir(TMPDIR)).toEqual([]);
      expect(await hosts("down")).toContain("no hosts");
      await expect(hosts("up")).rejects.toMatchObject({ code: 2 });
    } finally {
      await hosts("down");
      await rm(TMPDIR, { recursive: true });
    }
  },
);
