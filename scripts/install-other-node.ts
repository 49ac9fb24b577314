// Fetches the release of Node for the stages `other-node…`. `TEST_NODE` names its line; the default
// is the oldest.
import { execFileSync } from "node:child_process";
import { resolve } from "node:path";

/**
 * Exact versions, so that a cached result cannot stand for another release. 20.8.0 is the oldest
 * that `engines` allows.
 */
const RELEASES: Readonly<Record<string, string>> = { 20: "20.8.0", 22: "22.24.0", 26: "26.10.0" };

const line = process.env["TEST_NODE"] ?? "20";
const version = RELEASES[line];
if (version === undefined) {
  throw new RangeError(
    `TEST_NODE must be one of ${Object.keys(RELEASES).join(", ")}, not "${line}"`,
  );
}

const folder = resolve(import.meta.dirname, "../node_modules/.cache/other-node");
const options = ["--no-save", "--no-audit", "--no-fund", "--prefer-offline", `--prefix=${folder}`];
execFileSync("npm", ["install", ...options, `node-linux-${process.arch}@${version}`], {
  stdio: "inherit",
});
