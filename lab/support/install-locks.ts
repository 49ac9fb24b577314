import { execFile } from "node:child_process";
import { cp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);
const root = resolve(import.meta.dirname, "../..");
const example = join(root, "examples/locks");
const TIMEOUT_MS = 300_000;

/**
 * Copies `examples/locks` into a folder, and installs the packed packages there, as a user gets
 * them. Keeps its data.
 */
export async function installLocks(folder: string): Promise<void> {
  const manifest = await readFile(join(example, "package.json"), "utf8");
  const { zod, ...ours } = (JSON.parse(manifest) as { dependencies: { zod: string } }).dependencies;
  for (const name of ["packed", "node_modules"]) {
    await rm(join(folder, name), { recursive: true, force: true });
  }
  for (const file of await readdir(example)) {
    if (file.endsWith(".ts")) await cp(join(example, file), join(folder, file));
  }
  await writeFile(join(folder, "package.json"), '{ "private": true, "type": "module" }\n');

  const packed = join(folder, "packed");
  const pack = [join(root, "scripts/release-pack.ts"), packed, ...Object.keys(ours)];
  await run(process.execPath, pack, { cwd: root, timeout: TIMEOUT_MS });
  const archives = (await readdir(packed)).map((file) => join(packed, file));
  const flags = [`--prefix=${folder}`, "--no-audit", "--no-package-lock", "--prefer-offline"];
  await run("npm", ["install", ...flags, ...archives, `zod@${zod}`], {
    cwd: folder,
    timeout: TIMEOUT_MS,
  });
}
