import ts from "typescript";
import { namesWithin, type Report } from "./report.ts";

/**
 * The exports of the written module: the old and the new export, and both as types without
 * parameters.
 */
export const EXPORTS = {
  former: "Former$",
  now: "Now$",
  formerType: "FormerType$",
  nowType: "NowType$",
} as const;

/**
 * Writes a module with one old declaration among the new exports. So a change is reported only for
 * the declaration that changed, and not for all that use it.
 */
export function writeFormerModule(
  specifier: string,
  name: string,
  { former, now }: { readonly former: Report; readonly now: Report },
): string {
  const inside = former.exports.get(name)!;
  const isFormer = (other: string): boolean => other === inside || !now.exports.has(other);
  const lines = [...namesWithin(former, inside, isFormer)].map((other) => {
    const text = former.imports.get(other)?.text;
    if (text !== undefined) return text;
    return isFormer(other)
      ? former.declarations.get(other)!
      : `import { ${other} } from "${specifier}";`;
  });
  const { markers, parameters, use } = readParameters(former.declarations.get(inside) ?? "");
  return [
    ...new Set(lines),
    ...markers,
    `import { ${name} as ${EXPORTS.now} } from "${specifier}";`,
    `export { ${inside} as ${EXPORTS.former}, ${EXPORTS.now} };`,
    `type FormerOf$${parameters} = ${inside}${use};`,
    `type NowOf$${parameters} = ${EXPORTS.now}${use};`,
    `export type ${EXPORTS.formerType} = FormerOf$;`,
    `export type ${EXPORTS.nowType} = NowOf$;`,
  ].join("\n");
}

/**
 * Returns the parameters of a generic type, each with a default, and the type with these
 * parameters.
 */
function readParameters(declaration: string): {
  /**
   * Declarations of the defaults. The old and the new type share them, so that their results can be
   * equal.
   */
  readonly markers: readonly string[];
  readonly parameters: string;
  readonly use: string;
} {
  const file = ts.createSourceFile("former.d.ts", declaration, ts.ScriptTarget.Latest, true);
  const type = file.statements.find(
    (node) =>
      ts.isInterfaceDeclaration(node) ||
      ts.isTypeAliasDeclaration(node) ||
      ts.isClassDeclaration(node),
  );
  const all = type?.typeParameters ?? [];
  if (all.length === 0) return { markers: [], parameters: "", use: "" };
  const withDefaults = all.map(({ name, constraint }) => {
    const limit = constraint?.getText();
    // If any type is allowed, use one that is different from all others.
    return limit === undefined
      ? `${name.text} = ${name.text}$["type"]`
      : `${name.text} extends ${limit} = ${limit}`;
  });
  return {
    markers: all.map(
      ({ name }) => `interface ${name.text}$ { type: { readonly ${name.text}: unique symbol } }`,
    ),
    parameters: `<${withDefaults.join(", ")}>`,
    use: `<${all.map(({ name }) => name.text).join(", ")}>`,
  };
}
