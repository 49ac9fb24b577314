import { execFile, execFileSync } from "node:child_process";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { installProgram } from "@waggle/local-swarm/testing";
import { buildCommit } from "../support/build-commit.ts";

const app = resolve(import.meta.dirname, "../../apps/swarm-node");

/**
 * Builds `swarm-node` as users get it, and returns its file. The sources take ten times longer to
 * start.
 */
export function buildNode(): string {
  // `npm test` has built it. Other checks use the app's own folder at the same time.
  const built = process.env["WAGGLE_BUILT_PROGRAM"];
  if (built !== undefined) return resolve(built, "../../bin/swarm-node.cjs");
  execFileSync(process.execPath, [join(app, "bundler/bundle.mjs")], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  return join(app, "bin/swarm-node.cjs");
}

/** The option `program` of a `HostSwarm`: a copy of the built program. */
export async function installNode(folder: string): Promise<readonly string[]> {
  return [process.execPath, await installProgram(folder)];
}

/** Like {@link installNode}, for the program of an earlier commit. */
export function installCommit(commit: string): typeof installNode {
  return async (folder) => [process.execPath, await buildCommit(commit, dirname(folder))];
}

/** Packs the running Node for `machine add --node-archive`, and resolves to the file. */
export async function packNode(folder: string): Promise<string> {
  const script =
    'name=node-$("$1" --version)-linux-$("$1" -p process.arch); install -D "$1" "$name/bin/node"; tar -c "$name" | gzip -1 >node.tgz';
  await promisify(execFile)("sh", ["-ec", script, "sh", process.execPath], { cwd: folder });
  return join(folder, "node.tgz");
}
