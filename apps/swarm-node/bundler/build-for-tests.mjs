// Builds the app into `.cache/program`, laid out as an installed package. The real nodes of tests
// run that copy, because other checks delete and build `bundle` at the same time.
import { cpSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";

const app = resolve(import.meta.dirname, "..");
const program = join(app, ".cache/program");

rmSync(program, { recursive: true, force: true });
for (const name of ["bin", "package.json"]) {
  cpSync(join(app, name), join(program, name), { recursive: true });
}
process.env.WAGGLE_BUNDLE_FOLDER = join(program, "bundle");
await import("./bundle.mjs");
