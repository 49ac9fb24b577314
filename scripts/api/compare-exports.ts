import ts from "typescript";
import { createTypeComparison } from "./compare-types.ts";
import type { Break, Direction, Place } from "./comparison.ts";
import { EXPORTS } from "./former-module.ts";
import type { TypeProgram } from "./type-program.ts";

/** Accepts the specifier of a module that `writeFormerModule` wrote. */
export type ExportComparison = (
  specifier: string,
  directions: ReadonlySet<Direction>,
) => readonly Break[];

/** Compares an old export with the new one, as a value, as a type, or as both. */
export function createExportComparison({ checker, symbolOf }: TypeProgram): ExportComparison {
  const { compare, compareParameters } = createTypeComparison(checker);

  /** The value of a constant may change. Only its type is compared. */
  const valueOf = (symbol: ts.Symbol): Place => {
    const type = checker.getBaseTypeOfLiteralType(checker.getTypeOfSymbol(symbol));
    return { type, isOptional: false };
  };

  const typeOf = (symbol: ts.Symbol): Place => {
    return { type: checker.getDeclaredTypeOfSymbol(symbol), isOptional: false };
  };

  const parametersOf = (symbol: ts.Symbol): ts.Type[] => {
    const generic = symbol.declarations?.find(
      (node) =>
        ts.isInterfaceDeclaration(node) ||
        ts.isTypeAliasDeclaration(node) ||
        ts.isClassDeclaration(node),
    );
    return (generic?.typeParameters ?? []).map((node) => checker.getTypeAtLocation(node));
  };

  const compareValues = (former: ts.Symbol, now: ts.Symbol): readonly Break[] => {
    if (!(now.flags & ts.SymbolFlags.Value)) return [{ at: "", what: "is no longer a value" }];
    return compare(valueOf(former), valueOf(now), "out");
  };

  return (specifier, directions) => {
    const find = (name: keyof typeof EXPORTS): ts.Symbol => {
      const symbol = symbolOf(specifier, EXPORTS[name]);
      if (symbol === undefined) throw new Error(`${specifier}: the declaration cannot be read`);
      return symbol;
    };
    const former = find("former");
    const now = find("now");
    const breaks = former.flags & ts.SymbolFlags.Value ? compareValues(former, now) : [];
    if (!(former.flags & ts.SymbolFlags.Type)) return breaks;
    if (!(now.flags & ts.SymbolFlags.Type)) {
      return [...breaks, { at: "", what: "is no longer a type" }];
    }
    const types = [typeOf(find("formerType")), typeOf(find("nowType"))] as const;
    return [
      ...breaks,
      ...compareParameters(parametersOf(former), parametersOf(now)),
      ...[...directions].flatMap((direction) => compare(...types, direction)),
    ];
  };
}
