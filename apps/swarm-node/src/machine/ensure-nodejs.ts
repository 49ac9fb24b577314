import { copyFile, mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { systemDisk } from "@waggle/node/internal";
import { tryProgram } from "./system.ts";

/**
 * Matches Node.js paths that survive an update. Elsewhere, an update often removes a folder named
 * after the version.
 */
const STABLE_NODEJS_PATH = /^\/usr\/(?:local\/)?bin\/[^/]+$/;

/**
 * Resolves to a Node.js executable that survives an update of the machine's Node.js. Usually that
 * is a copy in `folder`, which the user accounts of tasks can execute too.
 *
 * @param given - The path by which Node.js was started.
 */
export async function ensureNodeJs(
  folder: string,
  given: string,
  real = process.execPath,
): Promise<string> {
  const own = join(folder, "bin", "node");
  const staged = `${own}.new`;
  if (given === own) return own;
  if (given !== staged) {
    if (STABLE_NODEJS_PATH.test(real)) return real;
    // Nix deletes the libraries that a copy would need.
    if (real.startsWith("/nix/")) return given;
    await mkdir(dirname(own), { recursive: true });
    // Test the copy, because the executable may depend on libraries beside the original.
    const runs = await copyFile(real, staged).then(
      async () => (await tryProgram(staged, "--version")) !== undefined,
      () => false,
    );
    if (!runs) return rm(staged, { force: true }).then(() => given);
  }
  await systemDisk.sync(staged);
  await rename(staged, own);
  await systemDisk.sync(dirname(own));
  return own;
}
