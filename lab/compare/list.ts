import { readFileSync } from "node:fs";
import type { Difference } from "./facts.ts";

/** The result of a run. */
export interface Comparison {
  /** The file in docs/reference that explains the differences. */
  readonly page: string;
  /** The major version of the Engines. */
  readonly engine: number;
  readonly differences: readonly Difference[];
  /** Whether a scenario ended with an error. */
  readonly hasFailed: boolean;
}

/**
 * Prints the unexplained differences, and after a complete run the unused patterns. Returns whether
 * the run has passed.
 */
export function printVerdict(
  { page, engine, differences, hasFailed }: Comparison,
  { isComplete, printsAll }: { readonly isComplete: boolean; readonly printsAll: boolean },
): boolean {
  const { unexplained, unused } = judge(differences, readList(page, engine));
  for (const { path, docker, waggle } of printsAll ? differences : unexplained) {
    console.log(`${path}\n  Docker: ${docker}\n  Waggle: ${waggle}`);
  }
  // The sequences have a run of their own.
  const missed = unused.filter((pattern) => !pattern.startsWith("sequences/"));
  if (isComplete && !hasFailed) for (const pattern of missed) console.log(`Unused: ${pattern}`);
  console.log(`${differences.length} differences, ${unexplained.length} not explained`);
  return !hasFailed && unexplained.length === 0;
}

/** The patterns of a file in docs/reference. */
export function readList(page: string, engine: number): string[] {
  const file = new URL(`../../docs/reference/${page}`, import.meta.url);
  return parseList(readFileSync(file, "utf8"), engine);
}

/**
 * Reads the patterns in the comments of a list of differences that hold for a major version of the
 * Engine. A pattern is `PATH` or `PATH = DOCKER -> WAGGLE`, in which `*` is any text and `{a,b}` a
 * choice. It can begin with versions, as in `20-24:` or `28-:`. With ` # TEXT` at its end, it
 * explains a difference only if `deploy` has printed that text.
 */
export function parseList(page: string, engine: number): string[] {
  return [...page.matchAll(/<!-- seen\n([^]*?)-->/g)]
    .flatMap(([, lines = ""]) => lines.split("\n"))
    .flatMap((line) => {
      const [, from, to, pattern = ""] = /^\s*(?:(\d+)-(\d+)?: )?(.*)$/.exec(line)!;
      const holds = engine >= Number(from ?? 0) && engine <= Number(to ?? Infinity);
      return holds && pattern !== "" ? [pattern] : [];
    });
}

/** Finds the differences without a pattern, and the patterns without a difference. */
export function judge(
  differences: readonly Difference[],
  patterns: readonly string[],
): { readonly unexplained: readonly Difference[]; readonly unused: readonly string[] } {
  const explained = patterns.map((line) => {
    const [pattern = "", notice = ""] = line.split(" # ");
    const expression = toExpression(pattern.includes(" = ") ? pattern : `${pattern} = *`);
    return differences.filter(
      (one) =>
        expression.test(`${one.path} = ${one.docker} -> ${one.waggle}`) &&
        (one.printed ?? "").includes(notice),
    );
  });
  const all = new Set(explained.flat());
  return {
    unexplained: differences.filter((one) => !all.has(one)),
    unused: patterns.filter((_, at) => explained[at]!.length === 0),
  };
}

function toExpression(pattern: string): RegExp {
  const source = pattern
    .replaceAll(/[.+?^$()[\]|\\]/g, "\\$&")
    .replaceAll("*", ".*")
    .replaceAll(/\{([^{}]+)\}/g, (_, choices: string) => `(${choices.replaceAll(",", "|")})`);
  return new RegExp(`^${source}$`);
}
