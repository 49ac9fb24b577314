import ts from "typescript";
import type { Direction } from "./comparison.ts";
import { packageOf } from "./entry-points.ts";
import type { Report } from "./report.ts";

/**
 * The directions in which each type is passed between a package and its users. Keys are like
 * `@waggle/transport#Transport`.
 */
export type Directions = ReadonlyMap<string, ReadonlySet<Direction>>;

/**
 * Follows all exports. Results of functions have the direction `out`, arguments `in`, and callbacks
 * the opposite. Two kinds of types never get the direction `in`: classes, whose instances only the
 * packages create, and the types in `acceptedInPart`, of which functions accept only chosen
 * members.
 */
export function findDirections(
  reports: ReadonlyMap<string, Report>,
  acceptedInPart: ReadonlySet<string>,
): Directions {
  const found = new Map<string, Set<Direction>>();
  const visited = new Set<string>();

  function visitName(specifier: string, name: string, direction: Direction): void {
    const report = reports.get(specifier);
    const imported = report?.imports.get(name);
    if (imported !== undefined) {
      const inside = reports.get(imported.from)?.exports.get(imported.name);
      if (inside !== undefined) visitName(imported.from, inside, direction);
      return;
    }
    const text = report?.declarations.get(name);
    const visit = `${direction} ${specifier}#${name}`;
    if (text === undefined || visited.has(visit)) return;
    visited.add(visit);
    const file = parse(text);
    const id = `${packageOf(specifier)}#${name}`;
    const isMadeHere = acceptedInPart.has(id) || file.statements.some(ts.isClassDeclaration);
    if (isMadeHere && direction === "in") return;
    found.set(id, (found.get(id) ?? new Set()).add(direction));
    visitNode(file, specifier, direction);
  }

  function visitNode(node: ts.Node, specifier: string, direction: Direction): void {
    const isArgument = ts.isParameter(node);
    const within = isArgument ? (direction === "out" ? "in" : "out") : direction;
    const name = mentionedName(node);
    if (name !== undefined) visitName(specifier, name, within);
    ts.forEachChild(node, (child) => visitNode(child, specifier, within));
  }

  for (const [specifier, { exports, declarations }] of reports) {
    for (const name of exports.values()) {
      if (parse(declarations.get(name) ?? "").statements.some(isValue)) {
        visitName(specifier, name, "out");
      }
    }
  }
  return found;
}

function parse(text: string): ts.SourceFile {
  return ts.createSourceFile("declaration.d.ts", text, ts.ScriptTarget.Latest);
}

function isValue(statement: ts.Statement): boolean {
  return (
    ts.isVariableStatement(statement) ||
    ts.isFunctionDeclaration(statement) ||
    ts.isClassDeclaration(statement)
  );
}

/** Returns the type or value whose name the node contains. */
function mentionedName(node: ts.Node): string | undefined {
  const name = ts.isTypeReferenceNode(node)
    ? node.typeName
    : ts.isTypeQueryNode(node)
      ? node.exprName
      : ts.isExpressionWithTypeArguments(node)
        ? node.expression
        : undefined;
  return name !== undefined && ts.isIdentifier(name) ? name.text : undefined;
}
