import type { Difference } from "./facts.ts";

/**
 * Reads the patterns in the comments of docs/reference/DIFFERENCES.md that hold for a major version of the Engine. A pattern is
 * `PATH` or `PATH = DOCKER -> WAGGLE`, in which `*` is any text and `{a,b}` a choice. It can begin with versions, as in
 * `20-24:` or `28-:`.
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
  const explained = patterns.map((pattern) => {
    const expression = toExpression(pattern.includes(" = ") ? pattern : `${pattern} = *`);
    return differences.filter((one) =>
      expression.test(`${one.path} = ${one.docker} -> ${one.waggle}`),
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
