import { execFile, execFileSync } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { buildBaseline, installProgram } from "@waggle/local-swarm/testing";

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

/** Like {@link installNode}, for the release that the present one is compared with. */
export async function installBaseline(): Promise<readonly string[]> {
  return [process.execPath, await buildBaseline()];
}

/** Packs the running Node for `machine add --node-archive`, and resolves to the file. */
export async function packNode(folder: string): Promise<string> {
  const script =
    'name=node-$("$1" --version)-linux-$("$1" -p process.arch); install -D "$1" "$name/bin/node"; tar -c "$name" | gzip -1 >node.tgz';
  await promisify(execFile)("sh", ["-ec", script, "sh", process.execPath], { cwd: folder });
  return join(folder, "node.tgz");
}
