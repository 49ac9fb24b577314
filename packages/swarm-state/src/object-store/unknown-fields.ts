// Protects stored fields that this release does not know. Standard Schema does not list fields. A
// stored field is unknown, and probably from a newer release, if the schema removes or rejects it
// when it gets the stored value itself.
import { StoreError } from "../errors.ts";
import {
  byField,
  changedPaths,
  createValueMatcher,
  isArrayOrPlainObject,
  nameOf,
  partAt,
  partsAt,
  type Path,
  pathsOf,
  withParts,
} from "./fields.ts";
import { frozenCopy, keysOf } from "./kind-rules.ts";
import type { Rewrite } from "./rewrite.ts";
import type { Steps } from "./steps.ts";

/** Returns the output, with the unknown fields that the input has passed on unchanged. */
export function* keepUnknownFields(rewrite: Rewrite): Steps<unknown> {
  const { rules, subject, source, input, output, changed } = rewrite;
  const isRemoved = (path: Path): boolean =>
    typeof path.at(-1) === "string" && partAt(output, path) === undefined;
  // If the schema has changed an array in other ways, its items may have moved.
  const moved = new Set(changed.filter((path) => !isRemoved(path)).map(outerArrayOf));
  const removed = changed.filter(
    (path) => !moved.has(outerArrayOf(path)) && !rules.retired.includes(nameOf(path)),
  );
  const passed = [...byField(removed)].flatMap((paths) => {
    const isStored = createValueMatcher(source.value, paths[0]);
    return paths.filter((path) => isStored(partAt(input, path)));
  });
  if (passed.length === 0) return output;
  const reparsed = yield* rules.probe(subject, source.value);
  if (reparsed === undefined) return output;
  const unknown = [...byField(passed)].filter(([path]) => loses(source.value, reparsed, path));
  return frozenCopy(subject, withParts(output, unknown.flat(), input));
}

/** Refuses to replace the source with a value that lacks an unknown field. */
export function* checkDroppedFields(rewrite: Rewrite, value: unknown): Steps<void> {
  const { rules, subject, source } = rewrite;
  const stored = source.value;
  const missing = changedPaths(stored, value).filter((path) => partAt(value, path) === undefined);
  if (missing.length === 0) return;
  const fields = missing.flatMap((path) =>
    typeof path.at(-1) === "string" ? [path] : pathsOf(partAt(stored, path), path),
  );
  const lost = [...byField(fields)].filter(
    ([path]) => loses(stored, value, path) && !rules.retired.includes(nameOf(path)),
  );
  if (lost.length === 0) return;
  const unknown = yield* findUnknown(rewrite, lost);
  if (unknown === undefined) return;
  const name = nameOf(unknown);
  throw new StoreError(
    "unreadable",
    `${subject} would lose the field ${name}, which this program does not know. Nothing was written. Write on an updated member; or, if the field is no longer used, add retired: ["${name}"] to the kind`,
  );
}

function* findUnknown(
  { rules, subject, source, input, output }: Rewrite,
  lost: readonly (readonly [Path, ...Path[]])[],
): Steps<Path | undefined> {
  const stored = source.value;
  const fields = lost.map(([path]) => path);
  const answer = yield* rules.tryValidate(subject, stored);
  if (answer.issues === undefined) return fields.find((path) => loses(stored, answer.value, path));
  const rejected = Array.from(answer.issues, keysOf);
  // A strict schema rejects the parent of the field. Valibot names the field, and expects `never`.
  if ((yield* rules.probe(subject, withParts(stored, lost.flat()))) !== undefined) {
    const parents = new Set(
      Array.from(answer.issues, (issue) =>
        keysOf(issue)
          .slice(0, Reflect.get(issue, "expected") === "never" ? -1 : undefined)
          .join(),
      ),
    );
    const field = fields.find((path) => parents.has(path.slice(0, -1).join()));
    if (field !== undefined) return field;
  }
  // The stored values of some other fields are not valid input, for example because a transform
  // changed their type. Take those fields from the input.
  const repaired = withParts(stored, rejected, input);
  const reparsed = yield* rules.probe(subject, repaired);
  return fields.find((path) =>
    reparsed === undefined ? loses(input, output, path) : loses(repaired, reparsed, path),
  );
}

/** Whether `to` has fewer of a field, apart from those whose parent was removed as a whole. */
function loses(from: unknown, to: unknown, path: Path): boolean {
  const parents = (value: unknown): number =>
    partsAt(value, path.slice(0, -1)).filter(isArrayOrPlainObject).length;
  return (
    partsAt(from, path).length - partsAt(to, path).length > Math.max(0, parents(from) - parents(to))
  );
}

/** Identifies the first array on a path, or else the path itself. */
function outerArrayOf(path: Path): string {
  const at = path.findIndex((key) => typeof key === "number");
  return JSON.stringify(at < 0 ? path : path.slice(0, at));
}
