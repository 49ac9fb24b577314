import { resolve } from "node:path";
import { RESULTS_FOLDER } from "./check-folders.ts";
import { runPnpm } from "./release/commands.ts";
import { openRunCache } from "./run-cache.ts";

const root = resolve(import.meta.dirname, "..");

/** Calls `turbo run` with the cache of the checks. Resolves to whether all tasks have passed. */
export async function runTurbo(args: readonly string[]): Promise<boolean> {
  process.env["DO_NOT_TRACK"] = "1";
  const cache = openRunCache({ root, shared: RESULTS_FOLDER, env: process.env });
  const options = ["--output-logs=errors-only", `--cache-dir=${cache.folder}`];
  // turbo runs the scripts of packages with the pnpm that started it.
  const hasPassed = await runPnpm(root, ["exec", "turbo", "run", ...options, ...args]).then(
    () => true,
    () => false,
  );
  const edited = (await cache.close()).at(-1);
  if (edited !== undefined) console.log(`${edited} changed during the run. No result was cached.`);
  return hasPassed;
}
