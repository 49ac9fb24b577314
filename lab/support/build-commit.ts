import { execFile } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

/**
 * Builds the program of a commit below `parent`, and resolves to its file. Needs the history of
 * this repository, and npm's registry.
 */
export async function buildCommit(commit: string, parent: string): Promise<string> {
  const folder = join(parent, "earlier");
  const script =
    'mkdir "$2" && git archive -o "$2.tar" "$3" && tar -xf "$2.tar" -C "$2" && "$1" "$2/apps/swarm-node/bundler/bundle.mjs"';
  await promisify(execFile)("sh", ["-c", script, "sh", process.execPath, folder, commit], {
    cwd: resolve(import.meta.dirname, "../.."),
  });
  return join(folder, "apps/swarm-node/bin/swarm-node.cjs");
}
