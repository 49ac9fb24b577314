import { execFileSync } from "node:child_process";
import { join, resolve } from "node:path";

const app = resolve(import.meta.dirname, "../../apps/swarm-node");

/** Builds `swarm-node` as users get it, and returns its command. The sources take ten times longer to start. */
export function buildNode(): readonly string[] {
  execFileSync(process.execPath, [join(app, "bundler/bundle.mjs")], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  return [process.execPath, join(app, "bin/swarm-node.cjs")];
}
