import { existsSync } from "node:fs";
import { symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { ContainerSpec } from "@waggle/swarm-state";
import { resolveCommand } from "../../src/process/command.ts";
import { TestArtifacts } from "../support/bundles.ts";
import { fileReference, withFiles } from "../support/files.ts";
import { testFolder } from "../support/folder.ts";
import { logTexts, never, startTask, testExecutor } from "../support/processes.ts";

/** Runs `./run` of a bundle, beside a file that only the node may read. */
async function run(script: string, container: (bundle: string) => Partial<ContainerSpec>) {
  const artifacts = new TestArtifacts();
  const text = `#!/bin/sh\n${script}`;
  const bundle = await artifacts.add([{ name: "app/run", mode: 0o755, text }]);
  const executor = await testExecutor({ artifacts, nodeEnvironment: { PATH: NODE_PATH } });
  const keys = join(executor.directory, "keys.json");
  await writeFile(keys, "");
  const spec = { bundle, dir: "app", command: ["./run", keys], secrets: [fileReference("key")] };
  const controller = await startTask(
    executor,
    { ...spec, ...container(bundle) },
    withFiles({ key: "hunter2\n" }),
  );
  await controller.wait({ signal: never });
  return (await logTexts(controller)).map((line) => line.replace(/^stdout /, ""));
}

const NODE_PATH = process.env["PATH"] ?? "";

const RIGHTS = `pwd; id -u; cat "$WAGGLE_SECRETS_DIR/key"
  [ -r "$1" ] && echo reads keys; [ -w . -o -w run ] && echo changes the bundle`;

describe(
  "a process with a bundle on a node that runs as root",
  { tags: ["hosts", "mount"] },
  () => {
    test("is unprivileged, and has the bundle as a mount", async () => {
      const output = await run(`${RIGHTS}; ls /run/site`, (source) => ({
        mounts: [{ type: "bundle", source, target: "/run/site", readOnly: false }],
      }));
      expect(output).toEqual(["/run/bundle/app", "65534", "hunter2", "app"]);
    });

    test("may be root, and still cannot change the bundle", async () => {
      const output = await run(RIGHTS, () => ({ user: "root" }));
      expect(output).toEqual(["/run/bundle/app", "0", "hunter2", "reads keys"]);
    });

    test("has a copy while it runs if the node cannot mount", async () => {
      const programs = await testFolder();
      for (const name of ["setpriv", "getent", "rm"]) {
        await symlink(await resolveCommand(name, "/", NODE_PATH), join(programs, name));
      }
      vi.stubEnv("PATH", programs);
      onTestFinished(() => void vi.unstubAllEnvs());
      const [folder = "", ...output] = await run(RIGHTS, () => ({}));
      expect(output).toEqual(["65534", "hunter2"]);
      expect(folder).toMatch(/^\/var\/tmp\/waggle-bundle-/);
      expect(existsSync(folder)).toBe(false);
    });
  },
);
