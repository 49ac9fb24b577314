import { StoreError } from "../../errors.ts";
import { frozenCopy, invalidObject, outputOf, pathOf } from "../kind-rules.ts";
import type { Steps } from "../steps.ts";
import { changedPaths, isSame, partAt, withParts } from "./fields.ts";
import type { Write } from "./write.ts";

/** New values of top-level fields. Undefined removes a field. */
type Updates = Map<string, unknown>;

const TO_INPUT_ADVICE = "Name that field in the patch, or add toInput to the kind";

/** Returns the stored value with the patched fields, and with those that derive from them. */
export function* patchValue(write: Write, patched: readonly string[]): Steps<unknown> {
  const updates = (yield* parseFields(write, patched)) ?? (yield* parseWhole(write, patched));
  const fields = new Map([...Object.entries(write.stored as object), ...updates]);
  const present = [...fields].filter(([, value]) => value !== undefined);
  return frozenCopy(write.subject, Object.fromEntries(present));
}

/** Validates each field on its own. Returns undefined if the whole schema has to decide. */
function* parseFields(write: Write, patched: readonly string[]): Steps<Updates | undefined> {
  const { rules, subject, input, stored } = write;
  const updates: Updates = new Map();
  for (const name of patched) {
    const schema = rules.fieldSchemas.get(name);
    if (schema === undefined) return undefined;
    const [given, before] = [partAt(input, [name]), partAt(stored, [name])];
    const validation = yield* rules.validateKnown(subject, given, before, schema);
    if (validation.issues === undefined) updates.set(name, validation.value);
    // A field may be allowed to be absent, but not to be undefined.
    else if (given === undefined) return undefined;
    else throw invalidObject(subject, validation.issues, [name]);
  }
  return updates;
}

/**
 * Validates the patch together with the stored fields, so that rules across fields apply. Of the
 * other fields it takes only those that the schema derives from the patch.
 */
function* parseWhole(write: Write, patched: readonly string[]): Steps<Updates> {
  const { rules, subject, input: fields, stored } = write;
  const base = rules.inputOf(subject, stored);
  const paths = patched.map((name) => [name]);
  const input = withParts(base, paths, fields);
  const validation = yield* rules.validateKnown(subject, input, stored);
  if (validation.issues?.some((issue) => !patched.includes(String(pathOf(issue)[0]))) === true) {
    const { message, cause } = invalidObject(subject, validation.issues);
    const hint = `If the schema does not accept a field as it is stored: ${TO_INPUT_ADVICE}`;
    throw new StoreError("invalid-object", `${message}. ${hint}`, { cause });
  }
  const output = outputOf(subject, validation);
  const updates: Updates = new Map(patched.map((name) => [name, partAt(output, [name])]));
  const others = [...new Set([stored, output].flatMap((value) => Object.keys(value as object)))];
  const differing = others.filter((name) => !updates.has(name) && !agree(stored, output, name));
  if (differing.length === 0) return updates;

  const unpatched = (yield* rules.probe(subject, base)).value;
  const retransformed: string[] = [];
  const miscomputed: string[] = [];
  for (const name of differing) {
    const value = partAt(output, [name]);
    if (unpatched !== undefined && agree(stored, unpatched, name)) {
      updates.set(name, value);
    } else if (!agree(output, unpatched, name) && (yield* isComputed(write, input, output, name))) {
      updates.set(name, value);
      if (partAt(unpatched, [name]) !== undefined) miscomputed.push(name);
    } else if (alters(partAt(stored, [name]), value)) {
      retransformed.push(name);
    }
  }
  if (!rules.hasToInput) checkRetransformed(write, retransformed, miscomputed);
  checkCleared(
    write,
    patched,
    differing.filter((name) => !updates.has(name)),
  );
  return updates;
}

/** Whether an output field is independent of the input field of its name. */
function* isComputed(write: Write, input: unknown, output: unknown, name: string): Steps<boolean> {
  const { value } = yield* write.rules.probe(write.subject, withParts(input, [[name]]));
  return value !== undefined && agree(output, value, name);
}

/** The stored fields are kept, but the schema's rules and derived fields saw other values. */
function checkRetransformed({ rules, subject }: Write, names: string[], derived: string[]): void {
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
function checkCleared(write: Write, patched: readonly string[], kept: readonly string[]): void {
  const { rules, subject, input, stored } = write;
  const isAbsent = (value: unknown, name: string): boolean => partAt(value, [name]) === undefined;
  const name = patched.find((each) => isAbsent(input, each) && isAbsent(stored, each));
  const other = kept.find((each) => !isAbsent(stored, each));
  if (name === undefined || other === undefined || write.isNewer || rules.hasToInput) return;
  rules.warnings.suspect({
    code: "misuse",
    topic: `clearing of ${name}`,
    problem: `${subject}: the patch clears ${name}, which is not stored, and keeps ${other}`,
    advice: "If the schema renames the field, clear it by its stored name",
  });
}

function agree(a: unknown, b: unknown, name: string): boolean {
  return isSame(partAt(a, [name]), partAt(b, [name]));
}

/** Whether a part has another value in `to`, as opposed to being added or removed. */
function alters(from: unknown, to: unknown): boolean {
  return changedPaths(from, to).some((path) => partAt(to, path) !== undefined);
}
