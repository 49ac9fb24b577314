import { dirname, join, relative, sep } from "node:path";
import type { Rule } from "eslint";
import { type Layers, layers } from "./layers.ts";

const root = join(import.meta.dirname, "..");

interface Place {
  readonly name: string;
  readonly height: number;
}

/**
 * Returns the layer of a file, whose path is relative to the source folder. The longest name wins.
 */
function placeOf(file: string, order: Layers): Place | undefined {
  return order
    .flatMap((names, height) => [names].flat().map((name) => ({ name, height })))
    .filter(({ name }) => `${file.replaceAll(sep, "/")}/`.startsWith(`${name}/`))
    .sort((a, b) => b.name.length - a.name.length)[0];
}

/** Says in which lists of layers a file has no place. Paths are absolute. */
export function problemsOfFile(path: string): string[] {
  return listsFor(path)
    .filter(({ file, order }) => placeOf(file, order) === undefined)
    .map(({ file }) => `${file} belongs to no layer. Add it, or its folder, to scripts/layers.ts.`);
}

/** Says why a file may not import `source`, which is written as in the file. */
export function problemsOfImport(path: string, source: string): string[] {
  if (!source.startsWith(".")) return [];
  return listsFor(path).flatMap(({ file, order }) => {
    const own = placeOf(file, order);
    const other = placeOf(join(dirname(file), source), order);
    if (own === undefined || other === undefined) return [];
    if (other.name === own.name || other.height < own.height) return [];
    return [
      `${own.name} may not import ${other.name}, which is not below it: see scripts/layers.ts.`,
    ];
  });
}

/**
 * The lists of layers of all folders around a file, each with the path of the file in that folder.
 */
function listsFor(path: string): { readonly file: string; readonly order: Layers }[] {
  return Object.entries(layers)
    .filter(([folder]) => path.startsWith(join(root, folder) + sep))
    .map(([folder, order]) => ({ file: relative(join(root, folder), path), order }));
}

/** A lint rule: a file imports only its own layer and lower ones. Imports of types count too. */
export const layerRule: Rule.RuleModule = {
  create(context) {
    const checkImport = (node: Rule.Node): void => {
      const source = "source" in node && node.source?.type === "Literal" ? node.source.value : "";
      if (typeof source !== "string") return;
      for (const message of problemsOfImport(context.filename, source)) {
        context.report({ node, message });
      }
    };
    return {
      Program: (node) => {
        for (const message of problemsOfFile(context.filename)) context.report({ node, message });
      },
      ImportDeclaration: checkImport,
      ExportAllDeclaration: checkImport,
      ExportNamedDeclaration: checkImport,
      ImportExpression: checkImport,
    };
  },
};
