import { readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { findFiles } from "../find-files.ts";
import { extractPrograms, findPrints, type ReadmeProgram } from "../readme-programs.ts";
import { readPublishedPackages } from "../release/manifests.ts";

/** The packages that run on Bun and Deno. One whose README says so is tried too. */
const PORTABLE = /\/(raft|raft-core|raft-storage|gossip-swim|swarm-state|transport)$/;
/** These do the work that the programs of the pages leave out. */
const OWN_PROGRAMS = "scripts/runtimes/programs";

/** Then a program counts as failed. */
export const PROGRAM_TIMEOUT_MS = 120_000;

export interface Program extends Pick<ReadmeProgram, "place" | "file" | "prints"> {
  /** As in `@waggle/transport/node` or `node:fs`. */
  readonly imports: readonly string[];
}

export interface Runtime {
  readonly name: string;
  readonly accepts: (program: Program) => boolean;
  /** Resolves to what the program printed. Rejects if it fails. */
  readonly run: (program: Program) => Promise<string>;
}

/**
 * Returns the programs, the names of our packages that they need, and other libraries, as in
 * `zod@4.6.7`.
 */
export function findPrograms(root: string): {
  programs: Program[];
  packages: string[];
  libraries: string[];
} {
  const read = (...path: string[]): string => readFileSync(join(...path), "utf8");
  const portable = readPublishedPackages(root).filter(
    ({ folder }) => PORTABLE.test(folder) || /Bun\sand\sDeno/.test(read(root, folder, "README.md")),
  );
  const ofPages = portable.flatMap(({ folder }) =>
    findFiles(join(root, folder), /^(README|docs\/[^/]+)\.md$/).flatMap((page) =>
      extractPrograms(join(root, folder, page)),
    ),
  );
  const own = findFiles(join(root, OWN_PROGRAMS), /\.mjs$/).map((name) => {
    const place = join(OWN_PROGRAMS, name);
    return { place, file: join(root, place), prints: findPrints(read(root, place)) };
  });
  const programs = [...ofPages, ...own].map((program) => ({
    ...program,
    imports: ts.preProcessFile(read(program.file)).importedFiles.map(({ fileName }) => fileName),
  }));
  const libraries = portable
    .flatMap(({ manifest }) => Object.entries(manifest.devDependencies ?? {}))
    .filter(([, version]) => !version.startsWith("workspace:"))
    .map(([name, version]) => `${name}@${version}`);
  return { programs, packages: portable.map(({ manifest }) => manifest.name), libraries };
}
