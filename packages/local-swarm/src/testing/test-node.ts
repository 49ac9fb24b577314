import { execFile } from "node:child_process";
import { cp } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { LocalNode, type LocalNodeOptions } from "../index.ts";

const APP = resolve(import.meta.dirname, "../../../../apps/swarm-node");
const MAIN = join(APP, "src/main.ts");

/**
 * The command of `swarm-node` in this repository: its sources, or the built file that
 * `WAGGLE_BUILT_PROGRAM` names.
 */
export function swarmNodeProgram(): readonly [string, ...string[]] {
  const built = process.env["WAGGLE_BUILT_PROGRAM"];
  return [
    process.execPath,
    ...(built === undefined ? ["--conditions=@waggle/source", MAIN] : [built]),
  ];
}

/**
 * Builds `swarm-node` into a folder, so that a later build does not disturb it. With
 * `WAGGLE_BUILT_PROGRAM`, copies that build instead. Resolves to the file that starts the program.
 * Needs Linux.
 */
export async function installProgram(folder: string): Promise<string> {
  const built = process.env["WAGGLE_BUILT_PROGRAM"];
  const app = built === undefined ? APP : resolve(built, "../..");
  for (const name of ["bin", "package.json", ...(built === undefined ? [] : ["bundle"])]) {
    await cp(join(app, name), join(folder, name), { recursive: true });
  }
  if (built === undefined) {
    const env = { ...process.env, WAGGLE_BUNDLE_FOLDER: join(folder, "bundle") };
    // The first build installs libraries, so two builds must not run at the same time.
    const line = ["bundler", process.execPath, "bundler/bundle.mjs"];
    await promisify(execFile)("flock", line, { cwd: APP, env });
  }
  return join(folder, "bin/swarm-node.cjs");
}

/** A node that runs the program of this repository, unless `program` names another. */
export function createTestNode(
  options: Omit<LocalNodeOptions, "program"> & Partial<LocalNodeOptions>,
): LocalNode {
  return new LocalNode({ program: swarmNodeProgram(), ...options });
}
