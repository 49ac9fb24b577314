import { createExportComparison } from "./compare-exports.ts";
import type { Direction } from "./comparison.ts";
import { findDirections } from "./directions.ts";
import { packageOf } from "./entry-points.ts";
import { writeFormerModule } from "./former-module.ts";
import { codeOf } from "./render.ts";
import { namesWithin, type Report } from "./report.ts";
import { createTypeProgram } from "./type-program.ts";

/** By specifier. */
export type Reports = ReadonlyMap<string, Report>;

/** Lines like `@waggle/transport: parseAddress, argument text is now required`. */
export interface ApiChanges {
  /** What no longer works for code that was written for the old exports. */
  readonly lost: readonly string[];
  readonly added: readonly string[];
  /** Exports that changed without losing anything. */
  readonly changed: readonly string[];
}

interface Change {
  readonly specifier: string;
  readonly name: string;
}

/**
 * Compares the old exports of all entry points with the new ones. See `findDirections` for
 * `acceptedInPart`.
 */
export function compareApis(
  former: Reports,
  now: Reports,
  acceptedInPart: ReadonlySet<string> = new Set(),
): ApiChanges {
  const removed = [...former].flatMap(([specifier, { exports }]) => {
    const left = now.get(specifier)?.exports;
    if (left === undefined) return [`${specifier} was removed`];
    const names = [...exports.keys()].filter((name) => !left.has(name));
    return names.map((name) => `${specifier}: ${name} was removed`);
  });
  const added = [...now].flatMap(([specifier, { exports }]) => {
    const before = former.get(specifier)?.exports;
    const names = [...exports.keys()].filter((name) => before?.has(name) !== true);
    return names.map((name) => `${specifier}: ${name}`);
  });
  const changes = findChanges(former, now);
  const losses = findLosses(changes, { former, now, acceptedInPart });
  const changed = changes
    .filter((_, index) => losses[index]!.length === 0)
    .map(({ specifier, name }) => `${specifier}: ${name}`);
  return { lost: [...removed, ...losses.flat()], added, changed };
}

/**
 * Returns exports whose declaration changed, or a declaration that they use and that is not
 * exported.
 */
function findChanges(former: Reports, now: Reports): Change[] {
  return [...former].flatMap(([specifier, report]) => {
    const current = now.get(specifier);
    if (current === undefined) return [];
    return [...report.exports.keys()]
      .filter((name) => current.exports.has(name) && textOf(report, name) !== textOf(current, name))
      .map((name) => ({ specifier, name }));
  });
}

function textOf(report: Report, name: string): string {
  const exported = new Set(report.exports.values());
  const names = namesWithin(report, report.exports.get(name)!, (other) => !exported.has(other));
  const [first, ...others] = names;
  return [first!, ...others.filter((other) => !exported.has(other))]
    .map((other) => report.imports.get(other)?.text ?? report.declarations.get(other))
    .join("\n");
}

function findLosses(
  changes: readonly Change[],
  {
    former,
    now,
    acceptedInPart,
  }: { former: Reports; now: Reports; acceptedInPart: ReadonlySet<string> },
): string[][] {
  if (changes.length === 0) return [];
  const modules = new Map([...now].map(([specifier, report]) => [specifier, codeOf(report)]));
  const moduleOf = ({ specifier, name }: Change): string => `former/${specifier}/${name}`;
  for (const change of changes) {
    const { specifier, name } = change;
    const versions = { former: former.get(specifier)!, now: now.get(specifier)! };
    modules.set(moduleOf(change), writeFormerModule(specifier, name, versions));
  }
  const compare = createExportComparison(createTypeProgram(modules));
  const formerDirections = findDirections(former, acceptedInPart);
  const directionsNow = findDirections(now, acceptedInPart);
  return changes.map((change) => {
    const { specifier, name } = change;
    const inside = former.get(specifier)!.exports.get(name)!;
    const id = `${packageOf(specifier)}#${inside}`;
    const ways = new Set(formerDirections.get(id) ?? BOTH);
    // A type that was only returned must not gain required members in the release whose functions
    // begin to accept it.
    if (directionsNow.get(id)?.has("in") === true) ways.add("in");
    const breaks = compare(moduleOf(change), ways);
    return [...new Set(breaks.map(({ at, what }) => `${specifier}: ${name}${at} ${what}`))];
  });
}

/** No export uses the type, so both directions are possible. */
const BOTH: ReadonlySet<Direction> = new Set(["out", "in"]);
