// Detects schema transforms that are applied twice: the store keeps a schema's output, and a
// read-modify-write passes it back as input.
import { StoreError } from "../errors.ts";
import {
  byField,
  createValueMatcher,
  isSame,
  nameOf,
  partAt,
  partsAt,
  type Path,
  withParts,
} from "./fields.ts";
import type { Rewrite } from "./rewrite.ts";
import type { Steps } from "./steps.ts";

/** Refuses a write whose schema transforms a stored field again. Warns if that is only likely. */
export function* checkTransforms(rewrite: Rewrite): Steps<void> {
  const { rules, subject, source } = rewrite;
  const suspects = suspectsOf(rewrite);
  if (suspects.length === 0) return;
  const reparsed = yield* rules.probe(subject, source.value);
  for (const path of suspects) {
    // If the schema leaves the stored value unchanged here, the change derives from another field,
    // as a slug does from a title.
    if (isSame(partsAt(reparsed, path), partsAt(source.value, path))) continue;
    const what = `${subject}: the schema changes ${nameOf(path) || "the value"}, which is already its output`;
    const advice = "Pass an input of the schema, or move the transform out of the schema";
    if (source.wasRead && reparsed !== undefined && (yield* accumulates(rewrite, path))) {
      throw new StoreError("misuse", `${what}. Nothing was written. ${advice}`);
    }
    rules.warnOnce(
      `${what}. That may be intended, so the write was not refused. If not: ${advice}`,
    );
  }
}

/** For each field, one path at which a stored part went in, and a new one came out. */
function suspectsOf({ source, input, output, changed }: Rewrite): Path[] {
  // A changed item also changes its array, which may only have a new order.
  const arrays = new Map<string, Path>();
  for (const path of changed) {
    if (typeof path.at(-1) === "number") arrays.set(path.slice(0, -1).join(), path.slice(0, -1));
  }
  const present = [...changed, ...arrays.values()].filter(
    (path) => partAt(output, path) !== undefined,
  );
  return [...byField(present)].flatMap((paths) => {
    const isStored = createValueMatcher(source.value, paths[0]);
    const suspect = paths.find(
      (path) => isStored(partAt(input, path)) && !isStored(partAt(output, path)),
    );
    return suspect === undefined ? [] : [suspect];
  });
}

/** Whether each pass through the schema builds on the last, unlike `trim` or a time stamp. */
function* accumulates({ rules, subject, input, output }: Rewrite, path: Path): Steps<boolean> {
  const once = partAt(output, path);
  const twice = partAt(yield* rules.probe(subject, output), path);
  if (isSame(once, twice)) return false;
  const onceMore = partAt(yield* rules.probe(subject, input), path);
  if (isSame(once, onceMore)) return true;
  if (isSame(twice, onceMore)) return false;
  // The result is random. A generated field needs no input, but a salted hash does.
  return (
    path.length === 0 ||
    partAt(yield* rules.probe(subject, withParts(input, [path])), path) === undefined
  );
}
