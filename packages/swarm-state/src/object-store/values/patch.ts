import { isStoreError, StoreError } from "../../core/errors.ts";
import { frozenCopy, invalidObject, outputOf, pathOf } from "../kind-rules.ts";
import type { Steps } from "../steps.ts";
import { agree, changedPaths, partAt, withParts } from "./fields.ts";
import {
  checkCleared,
  checkDerived,
  checkIneffective,
  checkRetransformed,
  isComputed,
  TO_INPUT_ADVICE,
} from "./inexact-patches.ts";
import type { Write } from "./write.ts";

/** New values of top-level fields. Undefined removes a field. */
type Updates = Map<string, unknown>;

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
  const output = yield* parseMerged(write, patched, input);
  // A patch that spreads the stored value also names fields that the schema does not know.
  const named = patched.filter(
    (name) => partAt(output, [name]) !== undefined || !agree(fields, stored, name),
  );
  const updates: Updates = new Map(named.map((name) => [name, partAt(output, [name])]));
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
  if (rules.hasToInput) return updates;
  const kept = differing.filter((name) => !updates.has(name));
  const derived = differing.filter((name) => updates.has(name));
  if (unpatched === undefined) checkDerived(write, derived);
  yield* checkIneffective({ ...write, patched: named }, { input, output }, retransformed);
  checkRetransformed(write, retransformed, miscomputed);
  checkCleared(write, patched, kept);
  return updates;
}

/** Parses the stored fields with the patch. An error has advice if a stored field may cause it. */
function* parseMerged(write: Write, patched: readonly string[], input: unknown): Steps<unknown> {
  const { rules, subject, stored } = write;
  let validation;
  try {
    validation = yield* rules.validateKnown(subject, input, stored);
  } catch (error) {
    throw isStoreError(error) ? withAdvice(error) : error;
  }
  if (validation.issues?.some((issue) => !patched.includes(String(pathOf(issue)[0]))) === true) {
    throw withAdvice(invalidObject(subject, validation.issues));
  }
  return outputOf(subject, validation);
}

function withAdvice({ code, message, cause }: StoreError): StoreError {
  const hint = `If the schema does not accept a field as it is stored: ${TO_INPUT_ADVICE}`;
  return new StoreError(code, `${message}. ${hint}`, { cause });
}

/** Whether a part has another value in `to`, as opposed to being added or removed. */
function alters(from: unknown, to: unknown): boolean {
  return changedPaths(from, to).some((path) => partAt(to, path) !== undefined);
}
