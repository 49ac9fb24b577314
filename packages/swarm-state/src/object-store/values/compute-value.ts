import { outputOf } from "../kind-rules.ts";
import { noteWaiting, runWithoutWaiting, type Steps } from "../steps.ts";
import { shallowCopy } from "./fields.ts";
import { patchValue } from "./patch.ts";
import { checkTransforms } from "./repeated-transforms.ts";
import { checkDroppedFields, keepNewerFields } from "./unknown-fields.ts";
import type { Write } from "./write.ts";

/** Computes the value that a write stores. */
export function* computeValue(given: Write): Steps<unknown> {
  const { rules, subject, input, stored, isNewer } = given;
  if (stored === undefined) return yield* rules.parse(subject, input);
  // A schema may change its argument. Deeper parts that come from the stored value are frozen.
  const write = { ...given, input: shallowCopy(input) };
  const { value: output, hasWaited } = yield* noteWaiting(computeOutput(write, input));
  // A search for mistakes must not make a write asynchronous, which can rerun its transaction. Zod
  // returns a promise whenever a transform throws, as it may on a stored value.
  if (hasWaited) yield* checkMistakes(write, output);
  else runWithoutWaiting(checkMistakes(write, output));
  return isNewer ? yield* keepNewerFields(write, output) : output;
}

function* computeOutput(write: Write, input: unknown): Steps<unknown> {
  const { rules, subject, stored, isNewer, patched } = write;
  if (patched !== undefined) return yield* patchValue(write, patched);
  if (isNewer) return outputOf(subject, yield* rules.validateKnown(subject, input, stored));
  return yield* rules.parse(subject, input);
}

function* checkMistakes(write: Write, output: unknown): Steps<void> {
  yield* checkTransforms(write, output);
  if (!write.isNewer) yield* checkDroppedFields(write, output);
}
