import { packageOf } from "./entry-points.ts";
import { namesWithin, type Report } from "./report.ts";

const FENCE = "```";

/** Renders the page of an entry point: Markdown with its declarations. */
export function renderPage(specifier: string, report: Report): string {
  const lines = [
    "All that it exports. Written by `npm run api`.",
    "",
    `${FENCE}ts`,
    codeOf(report),
  ];
  return [`# ${specifier}`, "", ...lines, FENCE, ""].join("\n");
}

/** Returns the code of the module that a report describes. */
function codeOf({ exports, declarations, imports }: Report): string {
  const isMarked = (name: string): boolean =>
    declarations.get(name)?.startsWith("export ") ?? false;
  const listed = [...exports].filter(
    ([outside, inside]) => outside !== inside || !isMarked(inside),
  );
  return [
    [...new Set([...imports.values()].map(({ text }) => text))].sort().join("\n"),
    ...declarations.values(),
    ...listed.map(([outside, inside]) =>
      outside === inside ? `export { ${outside} };` : `export { ${inside} as ${outside} };`,
    ),
  ]
    .filter((text) => text !== "")
    .join("\n\n");
}

/**
 * API Extractor copies declarations that an entry point uses but does not export. If another entry
 * point of the package exports one, this replaces the copy with an import. So each declaration is
 * in only one report.
 */
export function shareDeclarations(reports: ReadonlyMap<string, Report>): Map<string, Report> {
  return new Map(
    [...reports].map(([specifier, report]) => {
      const siblings = [...reports].filter(
        ([other]) => other !== specifier && packageOf(other) === packageOf(specifier),
      );
      return [specifier, importCopies(report, siblings)];
    }),
  );
}

function importCopies(report: Report, siblings: readonly [string, Report][]): Report {
  const exported = new Set(report.exports.values());
  const declarations = new Map(report.declarations);
  const imports = new Map(report.imports);
  for (const [name, text] of report.declarations) {
    const original = siblings.find(
      ([, { exports, declarations: theirs }]) =>
        exports.get(name) === name && theirs.get(name)?.replaceAll(/^export /gm, "") === text,
    );
    if (exported.has(name) || original === undefined) continue;
    const [from] = original;
    declarations.delete(name);
    imports.set(name, { from, name, text: `import { ${name} } from "${from}";` });
  }
  // Declarations that only the copies used are no longer needed.
  const whole = { ...report, declarations, imports };
  const needed = new Set([...exported].flatMap((name) => [...namesWithin(whole, name)]));
  const keepNeeded = <Value>(all: ReadonlyMap<string, Value>): Map<string, Value> =>
    new Map([...all].filter(([name]) => needed.has(name)));
  return { ...whole, declarations: keepNeeded(declarations), imports: keepNeeded(imports) };
}
