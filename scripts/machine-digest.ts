// turbo compares the files of the repository. This digest tells it about all else that can change
// the result of a test.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { release } from "node:os";
import { join, resolve } from "node:path";
import { findFiles } from "./find-files.ts";
import { findInstalledPrograms, findMissing, NEEDS } from "./needs.ts";

/** Public test files of other projects. Some tests use them if they are there. */
const CONFORMANCE_FOLDERS = [
  resolve(import.meta.dirname, "../../shared/conformance"),
  process.env["RAFT_CONFORMANCE_DIR"],
  process.env["COMPOSE_CONFORMANCE_DIR"],
].filter((folder) => folder !== undefined);

/** Changes with the kernel, the user, each program that tests start, and the public test files. */
export function digestOfMachine(): string {
  const facts = {
    system: [process.platform, process.arch, release(), process.getuid?.()],
    // npm names its own version and that of the machine's Node. The tests of the installation use
    // both.
    npm: process.env["npm_config_user_agent"],
    missing: findMissing(NEEDS).map(({ name }) => name),
    programs: findInstalledPrograms().map(describeProgram),
    // These include the libraries of the programs, and the tools that every machine has.
    packages: spawnSync("dpkg-query", ["--show"], { encoding: "utf8" }).stdout,
  };
  const hash = createHash("sha256").update(JSON.stringify(facts));
  for (const folder of CONFORMANCE_FOLDERS) {
    for (const file of findFiles(folder, /./)) {
      hash.update(file).update(readFileSync(join(folder, file)));
    }
  }
  return hash.digest("hex");
}

/**
 * Reading all programs would take seconds. Package managers give the same version the same time on
 * each machine.
 */
function describeProgram(file: string): string {
  const { size, mtimeMs } = statSync(file);
  return `${file} ${size} ${mtimeMs}`;
}
