// Standard Schema does not list fields. A stored field counts as unknown if the schema removes it
// from the stored value itself. Only a newer format proves that a newer release has added it.
import { StoreError } from "../../core/errors.ts";
import { frozenCopy, pathOf } from "../kind-rules.ts";
import type { Steps } from "../steps.ts";
import {
  byField,
  changedPaths,
  isArrayOrPlainObject,
  lacksPart,
  nameOf,
  partAt,
  partsAt,
  type Path,
  withParts,
} from "./fields.ts";
import type { Write } from "./write.ts";

/** Warns if a write drops an unknown field of an object whose format this program knows. */
export function* checkDroppedFields(write: Write, output: unknown): Steps<void> {
  const lost = lostFields(write, output);
  if (lost.length === 0) return;
  const unknown = new Set((yield* findUnknownFields(write, output)).map(nameOf));
  for (const name of lost) {
    if (!unknown.has(name) || write.rules.retired.includes(name)) continue;
    write.rules.warnings.suspect({
      code: "unreadable",
      topic: `loss of ${name}`,
      problem: `${write.subject}: the write drops the field ${name}, which the schema does not know`,
      advice: `tx.patch keeps such fields. If the field is no longer used, add retired: ["${name}"] to the kind`,
    });
  }
}

/** Adds the unknown fields of a newer format to the output. Throws if one would be lost. */
export function* keepNewerFields(write: Write, output: unknown): Steps<unknown> {
  const { rules, subject, input, stored } = write;
  if (lostFields(write, output).length === 0) return output;
  const unknownPaths = yield* findUnknownFields(write, output);
  const unknown = new Set(unknownPaths.map(nameOf));
  // Array items may have moved, so their fields come from the input. That needs the same positions
  // in the output.
  const changed = changedPaths(input, output);
  const isUnknown = (path: Path): boolean => unknown.has(nameOf(path));
  const moved = new Set(changed.filter((path) => !isUnknown(path)).map(outerArrayOf));
  const inItems = changed.filter(
    (path) => isUnknown(path) && outerArrayOf(path) !== undefined && !moved.has(outerArrayOf(path)),
  );
  const outsideItems = unknownPaths.filter(
    (path) => outerArrayOf(path) === undefined && partAt(output, path) === undefined,
  );
  const value = withParts(withParts(output, inItems, input), outsideItems, stored);
  for (const name of lostFields(write, value)) {
    const problem = `${subject}: the write drops the field ${name} of a newer format`;
    const advice = "Use tx.patch, or write on an updated member";
    if (unknown.has(name)) {
      throw new StoreError("unreadable", `${problem}. Nothing was written. ${advice}`);
    }
    // A patch loses a top-level field only if the schema removes it, as in a change of variant.
    if (write.patched !== undefined && !name.includes(".")) continue;
    rules.warnings.suspect({ code: "unreadable", topic: `loss of ${name}`, problem, advice });
  }
  return frozenCopy(subject, value);
}

/** Returns the names of the stored fields that `value` lacks, unless a patch has cleared them. */
function lostFields({ input, stored, patched }: Write, value: unknown): string[] {
  if (!lacksPart(value, stored)) return [];
  const isCleared = (path: Path): boolean =>
    patched?.includes(nameOf(path)) === true && partAt(input, path) === undefined;
  return [...byField(removedFields(stored, value))]
    .map(([path]) => path)
    .filter((path) => loses(stored, value, path) && !isCleared(path))
    .map(nameOf);
}

function* findUnknownFields(write: Write, output: unknown): Steps<Path[]> {
  const { rules, subject, input, stored } = write;
  let before = stored;
  let reparsed = yield* rules.probe(subject, rules.inputOf(subject, stored));
  if (reparsed.issues !== undefined) {
    // Some stored fields are not valid input, for example because a transform changed their type.
    before = withParts(stored, Array.from(reparsed.issues, pathOf), input);
    reparsed = yield* rules.probe(subject, before);
  }
  const [from, to] = reparsed.issues === undefined ? [before, reparsed.value] : [input, output];
  const fields = [...byField(removedFields(from, to))];
  return fields.filter(([path]) => partsAt(to, path).length === 0).flat();
}

/** Returns the paths of the fields that `to` lacks. A removed array item counts with its fields. */
function removedFields(from: unknown, to: unknown): Path[] {
  const fieldsAt = (path: Path): Path[] => {
    if (typeof path.at(-1) === "string") return [path];
    const item = partAt(from, path);
    if (Array.isArray(item)) return item.flatMap((_, at) => fieldsAt([...path, at]));
    return isArrayOrPlainObject(item) ? Object.keys(item).map((key) => [...path, key]) : [];
  };
  return changedPaths(from, to)
    .filter((path) => partAt(to, path) === undefined)
    .flatMap(fieldsAt);
}

/** Whether `to` has fewer of a field, apart from those whose parent was removed as a whole. */
function loses(from: unknown, to: unknown, path: Path): boolean {
  const parents = (value: unknown): number =>
    partsAt(value, path.slice(0, -1)).filter(isArrayOrPlainObject).length;
  return (
    partsAt(from, path).length - partsAt(to, path).length > Math.max(0, parents(from) - parents(to))
  );
}

/** Identifies the first array on a path. */
function outerArrayOf(path: Path): string | undefined {
  const at = path.findIndex((key) => typeof key === "number");
  return at < 0 ? undefined : JSON.stringify(path.slice(0, at));
}
