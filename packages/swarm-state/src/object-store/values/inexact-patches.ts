// Without `toInput`, a patch passes stored fields to the schema as if they were input. These checks
// report where that may give another result than the original input would.
import { StoreError } from "../../core/errors.ts";
import type { Steps } from "../steps.ts";
import { agree, partAt, withParts } from "./fields.ts";
import type { Write } from "./write.ts";

export const TO_INPUT_ADVICE = "Name that field in the patch, or add toInput to the kind";

/** Whether an output field is independent of the input field of its name. */
export function* isComputed(
  write: Write,
  input: unknown,
  output: unknown,
  name: string,
): Steps<boolean> {
  const { value } = yield* write.rules.probe(write.subject, withParts(input, [[name]]));
  return value !== undefined && agree(output, value, name);
}

/** The stored fields are kept, but the schema's rules and derived fields saw other values. */
export function checkRetransformed(
  { rules, subject }: Write,
  names: string[],
  derived: string[],
): void {
  for (const name of names) {
    const problem = `${subject}: the schema changes the stored ${name}`;
    if (derived.length > 0) {
      throw new StoreError(
        "misuse",
        `${problem}, so the patch cannot compute ${derived.join(", ")}. Nothing was written. ${TO_INPUT_ADVICE}`,
      );
    }
    rules.warnings.suspect({
      code: "misuse",
      topic: `patch beside ${name}`,
      problem: `${problem}. The patch keeps it, but a rule across fields would check the wrong value`,
      advice: TO_INPUT_ADVICE,
    });
  }
}

/** Warns of a patch that clears a field which the schema may have stored under another name. */
export function checkCleared(
  write: Write,
  patched: readonly string[],
  kept: readonly string[],
): void {
  const { rules, subject, input, stored } = write;
  const isAbsent = (value: unknown, name: string): boolean => partAt(value, [name]) === undefined;
  const name = patched.find((each) => isAbsent(input, each) && isAbsent(stored, each));
  const other = kept.find((each) => !isAbsent(stored, each));
  if (name === undefined || other === undefined || write.isNewer) return;
  rules.warnings.suspect({
    code: "misuse",
    topic: `clearing of ${name}`,
    problem: `${subject}: the patch clears ${name}, which is not stored, and keeps ${other}`,
    advice: "If the schema renames the field, clear it by its stored name",
  });
}

/**
 * Warns of other fields that a patch replaces, if the schema rejects the stored value. A derived
 * field then looks like a renamed one, which gets its default because its input name is missing.
 */
export function checkDerived({ rules, subject, stored }: Write, derived: readonly string[]): void {
  for (const name of derived.filter((each) => partAt(stored, [each]) !== undefined)) {
    rules.warnings.suspect({
      code: "misuse",
      topic: `patch of ${name}`,
      problem: `${subject}: the patch also changes ${name}, which may be a renamed field that gets its default`,
      advice: "To be sure, add toInput to the kind",
    });
  }
}

/**
 * Refuses a patch that would be lost: it sets a renamed field to its default. The schema returns
 * the same without the patch, so nothing shows which of the `kept` fields is meant.
 */
export function* checkIneffective(
  write: Write,
  { input, output }: { input: unknown; output: unknown },
  kept: readonly string[],
): Steps<void> {
  const { rules, subject, patched = [] } = write;
  const renamed = patched.filter(
    (name) => partAt(input, [name]) !== undefined && partAt(output, [name]) === undefined,
  );
  if (renamed.length === 0) return;
  const targets = [];
  for (const name of kept) if (yield* isComputed(write, input, output, name)) targets.push(name);
  if (targets.length === 0) return;
  const others = Object.keys(output as object).filter((name) => !kept.includes(name));
  for (const name of renamed) {
    const { value } = yield* rules.probe(subject, withParts(input, [[name]]));
    if (value === undefined || !others.every((other) => agree(output, value, other))) continue;
    throw new StoreError(
      "misuse",
      `${subject}: the patch cannot tell whether ${name} is stored as ${targets.join(" or ")}. Nothing was written. Use put, or add toInput to the kind`,
    );
  }
}
