import ts from "typescript";

/** The declarations of an entry point: its exports, and the declarations that they use. */
export interface Report {
  /** The names that users import, each with the name of its declaration. */
  readonly exports: ReadonlyMap<string, string>;
  /**
   * The text of each declaration. Overloads are combined, and so are a type and a value with the
   * same name.
   */
  readonly declarations: ReadonlyMap<string, string>;
  readonly imports: ReadonlyMap<string, Import>;
}

interface Import {
  readonly from: string;
  /** Its name in the other module. */
  readonly name: string;
  readonly text: string;
}

const printer = ts.createPrinter({ removeComments: true });

/** Parses TypeScript declarations. Removes comments, and normalises the format. */
export function parseReport(code: string): Report {
  const file = ts.createSourceFile("report.d.ts", code, ts.ScriptTarget.Latest);
  const exports = new Map<string, string>();
  const declarations = new Map<string, string>();
  const imports = new Map<string, Import>();
  for (const statement of file.statements) {
    const text = printer.printNode(ts.EmitHint.Unspecified, statement, file);
    if (ts.isImportDeclaration(statement)) {
      const from = (statement.moduleSpecifier as ts.StringLiteral).text;
      for (const [here, name] of importedNames(statement)) imports.set(here, { from, name, text });
    } else if (ts.isExportDeclaration(statement)) {
      for (const [outside, inside] of exportedNames(statement)) exports.set(outside, inside);
    } else {
      for (const name of declaredNames(statement)) {
        const before = declarations.get(name);
        declarations.set(name, before === undefined ? text : `${before}\n${text}`);
        if (isExported(statement)) exports.set(name, name);
      }
    }
  }
  return { exports, declarations, imports };
}

function importedNames({ importClause }: ts.ImportDeclaration): [string, string][] {
  const found: [string, string][] = [];
  if (importClause?.name !== undefined) found.push([importClause.name.text, "default"]);
  const bindings = importClause?.namedBindings;
  if (bindings === undefined) return found;
  if (ts.isNamespaceImport(bindings)) return [...found, [bindings.name.text, "*"]];
  return [...found, ...bindings.elements.map(namesOf)];
}

function exportedNames({ exportClause }: ts.ExportDeclaration): [string, string][] {
  if (exportClause === undefined || !ts.isNamedExports(exportClause)) return [];
  return exportClause.elements.map(namesOf);
}

function namesOf({
  name,
  propertyName,
}: ts.ImportSpecifier | ts.ExportSpecifier): [string, string] {
  return [name.text, (propertyName ?? name).text];
}

function declaredNames(statement: ts.Statement): string[] {
  if (ts.isVariableStatement(statement)) {
    return statement.declarationList.declarations.flatMap(({ name }) =>
      ts.isIdentifier(name) ? name.text : [],
    );
  }
  const { name } = statement as ts.DeclarationStatement;
  return name === undefined ? [] : [name.text];
}

function isExported(statement: ts.Statement): boolean {
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false;
}

/**
 * Returns the name of a declaration and all names that it uses, recursively. A property with the
 * name of a declaration counts as a use.
 */
export function namesWithin({ declarations, imports }: Report, start: string): Set<string> {
  const found = new Set([start]);
  for (const name of found) {
    for (const [word] of (declarations.get(name) ?? "").matchAll(/[\p{L}_$][\p{L}\d_$]*/gu)) {
      if (declarations.has(word) || imports.has(word)) found.add(word);
    }
  }
  return found;
}
