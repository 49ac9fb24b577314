import ts from "typescript";
import type { Break, Direction, Place, TypeComparison } from "./comparison.ts";

export interface ObjectComparison {
  readonly compareObjects: (former: ts.Type, now: ts.Type, direction: Direction) => Break[];
  /** Replaces the type parameters of both generic functions or types by the same types. */
  readonly compareParameters: (former: readonly ts.Type[], now: readonly ts.Type[]) => Break[];
  readonly isSameParameter: (former: ts.Type, now: ts.Type) => boolean;
}

/** A property, or an argument of a function. */
interface Slot extends Place {
  readonly at: string;
}

/** Compares properties, arguments and results. Calls `compare` for the type of each. */
export function createObjectComparison(
  checker: ts.TypeChecker,
  compare: TypeComparison,
): ObjectComparison {
  const parameters = new Map<ts.Type, Set<ts.Type>>();

  function compareObjects(former: ts.Type, now: ts.Type, direction: Direction): Break[] {
    if (isReference(former) && isReference(now) && former.target === now.target) {
      const argumentsNow = checker.getTypeArguments(now);
      return checker
        .getTypeArguments(former)
        .flatMap((type, index) => compare(asked(type), asked(argumentsNow[index]!), direction));
    }
    return [
      ...compareSlots(propertiesOf(former), propertiesOf(now), direction),
      ...compareSignatures(former.getCallSignatures(), now.getCallSignatures(), direction),
      ...compareSignatures(
        former.getConstructSignatures(),
        now.getConstructSignatures(),
        direction,
      ),
    ];
  }

  function compareSlots(
    former: ReadonlyMap<string, Slot>,
    now: ReadonlyMap<string, Slot>,
    direction: Direction,
  ): Break[] {
    const kept = [...former].flatMap(([key, slot]) => {
      const successor = now.get(key);
      if (successor === undefined) return [{ at: slot.at, what: "was removed" }];
      return prefix(slot.at, compare(slot, successor, direction));
    });
    if (direction === "out") return kept;
    const added = [...now].filter(([key, slot]) => !former.has(key) && !slot.isOptional);
    return [...kept, ...added.map(([, { at }]) => ({ at, what: "is new and required" }))];
  }

  function propertiesOf(type: ts.Type): Map<string, Slot> {
    const indexes = checker.getIndexInfosOfType(type).map((index): [string, Slot] => {
      const at = `[${checker.typeToString(index.keyType)}]`;
      return [at, { at, type: index.type, isOptional: true }];
    });
    const properties = checker
      .getPropertiesOfType(type)
      .filter(({ flags }) => !(flags & ts.SymbolFlags.Prototype))
      .map((property): [string, Slot] => [
        property.name,
        {
          at: `.${property.name}`,
          type: checker.getTypeOfSymbol(property),
          isOptional: (property.flags & ts.SymbolFlags.Optional) !== 0,
        },
      ]);
    return new Map([...indexes, ...properties]);
  }

  /**
   * Each required signature must exist, in the package's function or in the function that users
   * pass in.
   */
  function compareSignatures(
    former: readonly ts.Signature[],
    now: readonly ts.Signature[],
    direction: Direction,
  ): Break[] {
    const isOut = direction === "out";
    return (isOut ? former : now).flatMap((wanted) => {
      const tries = (isOut ? now : former).map((offered) =>
        isOut ? compareCalls(wanted, offered, direction) : compareCalls(offered, wanted, direction),
      );
      const nearest = tries.sort((a, b) => a.length - b.length)[0];
      return (
        nearest ?? [{ at: "", what: isOut ? "can no longer be called" : "must be a function" }]
      );
    });
  }

  function compareCalls(former: ts.Signature, now: ts.Signature, direction: Direction): Break[] {
    const isOut = direction === "out";
    const breaks = [
      ...compareParameters(former.getTypeParameters() ?? [], now.getTypeParameters() ?? []),
      ...compareSlots(argumentsOf(former), argumentsOf(now), isOut ? "in" : "out"),
    ];
    // Instances of a class are compared as types.
    const isConstructor = former.declaration?.kind === ts.SyntaxKind.Constructor;
    const result = now.getReturnType();
    const wanted = isOut ? former.getReturnType() : result;
    if (isConstructor || wanted.flags & ts.TypeFlags.Void) return breaks;
    const proof = checker.getTypePredicateOfSignature(former)?.type;
    const proofNow = checker.getTypePredicateOfSignature(now)?.type;
    if (proof !== undefined && isOut) {
      if (proofNow === undefined) return [...breaks, { at: "", what: "no longer tells the type" }];
      return [...breaks, ...compare(asked(proof), asked(proofNow), direction)];
    }
    const results = compare(asked(former.getReturnType()), asked(result), direction);
    return [...breaks, ...prefix(", result", results)];
  }

  function argumentsOf(signature: ts.Signature): Map<string, Slot> {
    return new Map(
      signature.getParameters().map((symbol, index) => {
        const declaration = symbol.valueDeclaration;
        const isOptional =
          declaration !== undefined &&
          ts.isParameter(declaration) &&
          (checker.isOptionalParameter(declaration) || declaration.dotDotDotToken !== undefined);
        const type = checker.getTypeOfSymbol(symbol);
        return [String(index), { at: `, argument ${symbol.name}`, type, isOptional }];
      }),
    );
  }

  function compareParameters(former: readonly ts.Type[], now: readonly ts.Type[]): Break[] {
    const required = now.filter((type) => checker.getDefaultFromTypeParameter(type) === undefined);
    if (former.length > now.length || required.length > former.length) {
      return [{ at: "", what: `takes ${now.length} type arguments, not ${former.length}` }];
    }
    return former.flatMap((type, index) => {
      const successor = now[index]!;
      parameters.set(type, (parameters.get(type) ?? new Set()).add(successor));
      const limit = successor.getConstraint();
      const formerLimit = type.getConstraint();
      if (limit === undefined) return [];
      const at = `, type argument ${checker.typeToString(successor)}`;
      if (formerLimit === undefined) return [{ at, what: "is now limited" }];
      return prefix(at, compare(asked(formerLimit), asked(limit), "in"));
    });
  }

  function isSameParameter(former: ts.Type, now: ts.Type): boolean {
    return parameters.get(former)?.has(now) ?? false;
  }

  return { compareObjects, compareParameters, isSameParameter };
}

function isReference(type: ts.Type): type is ts.TypeReference {
  const { objectFlags = 0 } = type as Partial<ts.ObjectType>;
  return (objectFlags & ts.ObjectFlags.Reference) !== 0;
}

function asked(type: ts.Type): Place {
  return { type, isOptional: false };
}

function prefix(at: string, breaks: readonly Break[]): Break[] {
  return breaks.map((found) => ({ at: at + found.at, what: found.what }));
}
