import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import ts from "typescript";

/** A program in a Markdown page. */
export interface ReadmeProgram {
  /** The page, and the line where the program begins, like `packages/raft/README.md:20`. */
  readonly place: string;
  /** The TypeScript file with the program. */
  readonly file: string;
  /** The output that the program's comments announce: `// prints: hello`. */
  readonly prints: readonly string[];
  /** The program mentions Ctrl-C, so it runs until it receives SIGINT. */
  readonly needsSignal: boolean;
  /** The program mentions `unshare --net`, so it runs as root in a network namespace of its own. */
  readonly needsNamespace: boolean;
  /**
   * The program imports contexts, so it needs a swarm and a context for it. An end-to-end test of
   * the app runs it.
   */
  readonly needsContext: boolean;
  /**
   * The program calls `startStore`, so it has fixed ports, and its members may log whom they
   * wait for on a slow machine.
   */
  readonly startsStore: boolean;
}

const root = resolve(import.meta.dirname, "..");
const LOOPBACK = "127.0.0.1";
const CODE_BLOCK = /^```(?:ts|typescript|js|javascript|mjs)\n(?<code>[^]*?)^```/gmu;
/** The first line of a code block that continues the previous one. */
const CONTINUATION = "// Continues the program above";

/**
 * Writes each JavaScript or TypeScript block of a page to a file of its own, in `.cache/readme` of
 * the package, where imports resolve as in the package. Line numbers stay the same: an error in
 * line 30 of the file is in line 30 of the page. Leaves out blocks that are marked as `ts excerpt`,
 * because they need files or values that the page does not create.
 */
export function extractPrograms(page: string): ReadmeProgram[] {
  const text = readFileSync(page, "utf8");
  const name = dirname(page) === root ? "repository" : basename(page, ".md");
  const folder = join(packageOf(page), ".cache", "readme", name);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  let previous = "";
  return [...text.matchAll(CODE_BLOCK)].map(({ index, groups }) => {
    const code = groups?.["code"] ?? "";
    const line = text.slice(0, index).split("\n").length + 1;
    const before = code.startsWith(CONTINUATION) ? previous : "";
    const source = before + "\n".repeat(line - before.split("\n").length) + code;
    previous = source;
    const file = join(folder, `line-${line}.ts`);
    const startsStore = source.includes("startStore(");
    const host = (startsStore ? process.env["TEST_HOST"] : undefined) ?? LOOPBACK;
    writeFileSync(file, source.replaceAll(LOOPBACK, host));
    return {
      place: `${relative(root, page)}:${line}`,
      file,
      prints: findPrints(source),
      needsSignal: source.includes("Ctrl-C"),
      needsNamespace: source.includes("unshare --net"),
      needsContext: source.includes("@waggle/client/contexts"),
      startsStore,
    };
  });
}

/** Returns the lines of output that the comments of a program announce. */
export function findPrints(source: string): string[] {
  return [...source.matchAll(/\/\/ prints: (.+)$/gmu)].map(([, output = ""]) => output);
}

function packageOf(page: string): string {
  const folder = dirname(page);
  if (folder === root) return join(root, "packages/store");
  // Its program embeds a node, on which the client must not depend. The app has both packages.
  if (basename(folder) === "client") return resolve(folder, "../../apps/swarm-node");
  return basename(folder) === "docs" ? dirname(folder) : folder;
}

/** Returns the type errors of each file; empty if there are none. */
export function checkTypes(files: readonly string[]): ReadonlyMap<string, string> {
  const config = { extends: "./tsconfig.test-base.json", files: [] };
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, root);
  const program = ts.createProgram(files, { ...options, composite: false });
  const format: ts.FormatDiagnosticsHost = {
    getCurrentDirectory: () => root,
    getCanonicalFileName: (name) => name,
    getNewLine: () => "\n",
  };
  const errorsOf = (file: string): string => {
    // Only this file. `tsc -b` checks the packages that it imports.
    const source = program.getSourceFile(file);
    const syntax = program.getSyntacticDiagnostics(source);
    return ts.formatDiagnostics([...syntax, ...program.getSemanticDiagnostics(source)], format);
  };
  return new Map(files.map((file) => [file, errorsOf(file)]));
}
