import { dirname, join, relative, sep } from "node:path";
import type { Rule } from "eslint";
import { type Layers, layers } from "./layers.ts";

const root = join(import.meta.dirname, "..");

interface Place {
  readonly name: string;
  readonly height: number;
}

/** Returns the layer of a file, whose path is relative to the source folder. The longest name wins. */
function placeOf(file: string, order: Layers): Place | undefined {
  return order
    .flatMap((names, height) => [names].flat().map((name) => ({ name, height })))
    .filter(({ name }) => `${file.replaceAll(sep, "/")}/`.startsWith(`${name}/`))
    .sort((a, b) => b.name.length - a.name.length)[0];
}

/** A lint rule: a file imports only its own layer and lower ones. Imports of types count too. */
export const layerRule: Rule.RuleModule = {
  create(context) {
    const found = Object.entries(layers).find(([folder]) =>
      context.filename.startsWith(join(root, folder) + sep),
    );
    if (found === undefined) return {};
    const [folder, order] = found;
    const file = relative(join(root, folder), context.filename);
    const own = placeOf(file, order);
    if (own === undefined) {
      const message = `${file} belongs to no layer. Add it, or its folder, to scripts/layers.ts.`;
      return { Program: (node) => context.report({ node, message }) };
    }
    const check = (node: Rule.Node): void => {
      const source = "source" in node && node.source?.type === "Literal" ? node.source.value : "";
      if (typeof source !== "string" || !source.startsWith(".")) return;
      const other = placeOf(join(dirname(file), source), order);
      if (other === undefined || other.name === own.name || other.height < own.height) return;
      const message = `${own.name} may not import ${other.name}, which is not below it: see scripts/layers.ts.`;
      context.report({ node, message });
    };
    return {
      ImportDeclaration: check,
      ExportAllDeclaration: check,
      ExportNamedDeclaration: check,
      ImportExpression: check,
    };
  },
};
