import ts from "typescript";
import { createObjectComparison, type ObjectComparison } from "./compare-objects.ts";
import type { Break, Direction, Place, TypeComparison } from "./comparison.ts";

const ANYTHING = ts.TypeFlags.Any | ts.TypeFlags.Unknown | ts.TypeFlags.Void;
const NAME = ts.TypeFlags.StringLiteral | ts.TypeFlags.NumberLiteral;

export function createTypeComparison(
  checker: ts.TypeChecker,
): Pick<ObjectComparison, "compareParameters"> & { readonly compare: TypeComparison } {
  const undefinedType = checker.getUndefinedType();
  const results = new Map<string, readonly Break[]>();
  const numbers = new Map<ts.Type, number>();
  const objects = createObjectComparison(checker, comparePlaces);

  function comparePlaces(former: Place, now: Place, direction: Direction): readonly Break[] {
    const missing = compareAbsence(former, now, direction);
    return missing === undefined
      ? compareTypes(former.type, now.type, direction)
      : [{ at: "", what: missing }];
  }

  function compareAbsence(former: Place, now: Place, direction: Direction): string | undefined {
    const isOut = direction === "out";
    if (!isOut && former.isOptional && !now.isOptional) return "is now required";
    const [given, wanted] = isOut ? [now, former] : [former, now];
    const allowed = partsOf(wanted.type);
    if (allowed.some(({ flags }) => flags & ANYTHING)) return undefined;
    const allowsUndefined = allowed.includes(undefinedType) || (isOut && former.isOptional);
    if (isOut && now.isOptional && !allowsUndefined) return "may now be missing";
    const lacks = partsOf(given.type).find(
      (part) =>
        (part === undefinedType && !allowsUndefined) ||
        (part.flags & ts.TypeFlags.Null && !allowed.includes(part)),
    );
    if (lacks === undefined) return undefined;
    return `${isOut ? "may now be" : "may no longer be"} ${checker.typeToString(lacks)}`;
  }

  function compareTypes(former: ts.Type, now: ts.Type, direction: Direction): readonly Break[] {
    if (former === now) return [];
    const key = [numberOf(former), numberOf(now), direction].join();
    const known = results.get(key);
    if (known !== undefined) return known;
    // Recursive types return here again. Each loss is reported once.
    results.set(key, []);
    const found = compareUnions(valuesOf(former), valuesOf(now), direction);
    results.set(key, found);
    return found;
  }

  function compareUnions(
    former: readonly ts.Type[],
    now: readonly ts.Type[],
    direction: Direction,
  ): readonly Break[] {
    const [only, onlyNow] = former.length === 1 && now.length === 1 ? [former[0]!, now[0]!] : [];
    if (only !== undefined && onlyNow !== undefined) {
      const what = `was ${textOf(only)}, is ${textOf(onlyNow)}`;
      return compareParts(only, onlyNow, direction) ?? [{ at: "", what }];
    }
    const breaks: Break[] = [];
    const kept = new Set<ts.Type>();
    for (const part of former) {
      const nearest = findMostSimilar(part, now, direction);
      if (nearest !== undefined) {
        kept.add(nearest.type);
        breaks.push(...nearest.breaks);
      } else if (!(
        direction === "out" && now.some((type) => checker.isTypeAssignableTo(part, type))
      )) {
        const verb = direction === "out" ? "gives" : "takes";
        breaks.push({ at: "", what: `no longer ${verb} ${textOf(part)}` });
      }
    }
    if (direction === "in") return breaks;
    const added = now.filter(
      (part) => !kept.has(part) && !former.some((type) => checker.isTypeAssignableTo(part, type)),
    );
    return [...breaks, ...added.flatMap((part) => findUnexpectedMember(part, former))];
  }

  /**
   * A new member of a result's union is a loss, except for a new name such as an error code, kind
   * or event: code must expect unknown names. But code may use properties that all old members had
   * without checking their names.
   */
  function findUnexpectedMember(part: ts.Type, former: readonly ts.Type[]): Break[] {
    const surprise = `may now be ${textOf(part)}`;
    if (part.flags & NAME && former.some(({ flags }) => flags & NAME)) return [];
    if (![part, ...former].every((type) => namesOf(type).size > 0)) {
      return [{ at: "", what: surprise }];
    }
    const [first, ...others] = former.map(
      (type) => new Set(checker.getPropertiesOfType(type).map(({ name }) => name)),
    );
    const common = [...first!].filter((name) => others.every((names) => names.has(name)));
    const lacking = common.filter((name) => checker.getPropertyOfType(part, name) === undefined);
    if (lacking.length === 0) return [];
    return [{ at: "", what: `${surprise}, which has no ${lacking.join(", ")}` }];
  }

  /**
   * Returns the member of `now` that is most similar to the old one, and the losses between them.
   */
  function findMostSimilar(former: ts.Type, now: readonly ts.Type[], direction: Direction) {
    if (now.includes(former)) return { type: former, breaks: [] };
    const candidates = now.flatMap((type) => {
      const breaks = hasOtherName(former, type) ? undefined : compareParts(former, type, direction);
      return breaks === undefined ? [] : [{ type, breaks }];
    });
    return candidates.sort((a, b) => a.breaks.length - b.breaks.length)[0];
  }

  /** Returns undefined if the two types are unrelated. */
  function compareParts(
    former: ts.Type,
    now: ts.Type,
    direction: Direction,
  ): readonly Break[] | undefined {
    if (isObject(former) && isObject(now)) return objects.compareObjects(former, now, direction);
    const [given, wanted] = direction === "out" ? [now, former] : [former, now];
    const isSame =
      objects.isSameParameter(former, now) ||
      // A type that depends on type parameters, such as T[K].
      (former.flags & now.flags & ts.TypeFlags.Instantiable && textOf(former) === textOf(now));
    return isSame || checker.isTypeAssignableTo(given, wanted) ? [] : undefined;
  }

  /**
   * Whether a property shows that both are different members of a union, such as the `type` of an
   * event.
   */
  function hasOtherName(former: ts.Type, now: ts.Type): boolean {
    const namesNow = namesOf(now);
    return [...namesOf(former)].some(([property, names]) => {
      const others = namesNow.get(property);
      return others !== undefined && !names.some((name) => others.includes(name));
    });
  }

  /**
   * Returns the properties that have only certain names or numbers as values, with these values.
   */
  function namesOf(type: ts.Type): Map<string, readonly ts.Type[]> {
    const properties = isObject(type) ? checker.getPropertiesOfType(type) : [];
    return new Map(
      properties
        .map((property) => [property.name, partsOf(checker.getTypeOfSymbol(property))] as const)
        .filter(([, names]) => names.every(({ flags }) => flags & NAME)),
    );
  }

  function valuesOf(type: ts.Type): ts.Type[] {
    const nothing = ts.TypeFlags.Undefined | ts.TypeFlags.Null;
    return partsOf(type).filter(({ flags }) => !(flags & nothing));
  }

  function textOf(type: ts.Type): string {
    return `\`${checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation)}\``;
  }

  function numberOf(type: ts.Type): number {
    const number = numbers.get(type) ?? numbers.size;
    numbers.set(type, number);
    return number;
  }

  return { compare: comparePlaces, compareParameters: objects.compareParameters };
}

function partsOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

function isObject({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
}
