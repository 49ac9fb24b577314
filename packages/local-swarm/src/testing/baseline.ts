// Builds the released program that the upgrade test and the lab run beside the present one.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtempDisposable, rename } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** The oldest release from which a swarm upgrades node by node, and its commit. */
export const BASELINE = {
  release: "0.30.0",
  commit: "c6aa28f1ec54defec8c3ed32725a070ffb605d6b",
} as const;

/** scripts/check-folders.ts names the same folder of the checks. */
const CACHE = join(
  process.env["WAGGLE_CHECKS_DIR"] ??
    join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "waggle-checks"),
  "programs",
);

/** `$1` is Node. The bundler of that commit reads only its own sources and locked libraries. */
const BUILD = `mkdir sources program && tar -xf sources.tar -C sources
WAGGLE_BUNDLE_FOLDER=$PWD/program/bundle "$1" sources/apps/swarm-node/bundler/bundle.mjs
mv sources/apps/swarm-node/bin sources/apps/swarm-node/package.json program`;

const run = promisify(execFile);

/**
 * Resolves to the file that starts `swarm-node` of {@link BASELINE}. The first call builds it, and
 * needs the history of this repository and npm's registry. All clones share the result.
 */
export async function buildBaseline(): Promise<string> {
  const folder = join(CACHE, BASELINE.commit);
  const program = join(folder, "bin/swarm-node.cjs");
  if (existsSync(program)) return program;
  await mkdir(CACHE, { recursive: true });
  await using work = await mkdtempDisposable(join(CACHE, "partial-"));
  const archive = ["archive", "--output", join(work.path, "sources.tar"), BASELINE.commit];
  await run("git", archive, { cwd: join(import.meta.dirname, "../../../..") }).catch(
    (cause: unknown) => {
      throw new Error(
        `cannot build Waggle ${BASELINE.release}: git cannot read the commit ${BASELINE.commit}. In a shallow clone, run \`git fetch --unshallow\`.`,
        { cause },
      );
    },
  );
  await run("sh", ["-ec", BUILD, "sh", process.execPath], { cwd: work.path });
  await rename(join(work.path, "program"), folder).catch((error: unknown) => {
    // Another process may have finished the same build first.
    if (!existsSync(program)) throw error;
  });
  return program;
}
