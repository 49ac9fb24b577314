// The store keeps a schema's output, and a read-modify-write passes it back as input. An input may
// also equal the stored output by chance, so a repeated transform is only ever a suspicion.
import type { Steps } from "../steps.ts";
import { byField, changedPaths, isSame, nameOf, partAt, partsAt, type Path } from "./fields.ts";
import type { Write } from "./write.ts";

/** Warns if the schema seems to have transformed a stored field again. */
export function* checkTransforms(write: Write, output: unknown): Steps<void> {
  const { rules, subject, stored } = write;
  const suspects = suspectsOf(write, output);
  if (suspects.length === 0) return;
  const reparsed = yield* rules.probe(subject, stored);
  for (const path of suspects) {
    // If the schema leaves the stored value unchanged here, the change derives from another field,
    // as a slug does from a title.
    if (isSame(partsAt(reparsed.value, path), partsAt(stored, path))) continue;
    const name = nameOf(path) || "the value";
    rules.warnings.suspect({
      code: "misuse",
      topic: `transform of ${name}`,
      problem: `${subject}: the schema changes ${name}, whose input equals the stored output`,
      advice: "To leave a field as it is, omit it from tx.patch",
    });
  }
}

/** Returns one path for each field whose input is a stored value, and whose output is not. */
function suspectsOf({ input, stored, patched }: Write, output: unknown): Path[] {
  const changed = changedPaths(input, output);
  // A changed item also changes its array, which may only have a new order.
  const arrays = new Map<string, Path>();
  for (const path of changed) {
    if (typeof path.at(-1) === "number") arrays.set(path.slice(0, -1).join(), path.slice(0, -1));
  }
  const candidates = [...changed, ...arrays.values()].filter(
    // A patch names a top-level field in order to change it.
    (path) => partAt(output, path) !== undefined && (patched === undefined || path.length > 1),
  );
  return [...byField(candidates)].flatMap((paths) => {
    const parts = partsAt(stored, paths[0]);
    const exact = new Set(parts);
    const isStored = (part: unknown): boolean =>
      exact.has(part) || (typeof part === "object" && parts.some((each) => isSame(each, part)));
    const suspect = paths.find(
      (path) => isStored(partAt(input, path)) && !isStored(partAt(output, path)),
    );
    return suspect === undefined ? [] : [suspect];
  });
}
