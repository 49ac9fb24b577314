import { outputOf } from "../kind-rules.ts";
import type { Steps } from "../steps.ts";
import { shallowCopy } from "./fields.ts";
import { patchValue } from "./patch.ts";
import { checkTransforms } from "./repeated-transforms.ts";
import { checkDroppedFields, keepNewerFields } from "./unknown-fields.ts";
import type { Write } from "./write.ts";

/** Computes the value that a write stores. */
export function* computeValue(given: Write): Steps<unknown> {
  const { rules, subject, input, stored, isNewer, patched } = given;
  if (stored === undefined) return yield* rules.parse(subject, input);
  // A schema may change its argument. Deeper parts that come from the stored value are frozen.
  const write = { ...given, input: shallowCopy(input) };
  let output;
  if (patched !== undefined) output = yield* patchValue(write, patched);
  else if (isNewer) output = outputOf(subject, yield* rules.validateKnown(subject, input, stored));
  else output = yield* rules.parse(subject, input);
  yield* checkTransforms(write, output);
  if (isNewer) return yield* keepNewerFields(write, output);
  yield* checkDroppedFields(write, output);
  return output;
}
