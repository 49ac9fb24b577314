// Users may implement or wrap a type that our functions accept, so it gains only optional members.
// A type that we only return may gain any member, and warns its users of that with the tag
// `@sealed`.
import ts from "typescript";
import type { Reports } from "./compare-apis.ts";
import { findDirections } from "./directions.ts";
import { packageOf } from "./entry-points.ts";

/**
 * Returns a line for each exported type that lacks the tag `@sealed`, or must not have it. See
 * `findDirections` for `acceptedInPart`.
 */
export function findWrongSeals(
  reports: Reports,
  acceptedInPart: ReadonlySet<string> = new Set(),
): string[] {
  const directions = findDirections(reports, acceptedInPart);
  return [...reports].flatMap(([specifier, { exports, declarations, sealed }]) =>
    [...exports].flatMap(([exportedName, name]) => {
      const ways = directions.get(`${packageOf(specifier)}#${name}`);
      // No function uses some types, which users may then implement for their own purposes.
      const isOnlyReturned = ways !== undefined && !ways.has("in");
      const type = `${specifier}: ${exportedName}`;
      if (sealed.has(name)) {
        return isOnlyReturned ? [] : [`${type} has the tag @sealed, but is not only returned`];
      }
      const needsTag = isOnlyReturned && declaresMembers(declarations.get(name) ?? "");
      return needsTag ? [`${type} is only returned, but lacks the tag @sealed`] : [];
    }),
  );
}

/**
 * Whether the declaration is an interface, or another name for types of objects. Only we create the
 * instances of our classes.
 */
function declaresMembers(declaration: string): boolean {
  const file = ts.createSourceFile("declaration.d.ts", declaration, ts.ScriptTarget.Latest);
  return file.statements.some(
    (statement) =>
      ts.isInterfaceDeclaration(statement) ||
      (ts.isTypeAliasDeclaration(statement) && hasObjectType(statement.type)),
  );
}

function hasObjectType(node: ts.Node): boolean {
  return ts.isTypeLiteralNode(node) || (ts.forEachChild(node, hasObjectType) ?? false);
}
