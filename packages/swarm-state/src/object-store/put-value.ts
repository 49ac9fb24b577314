import { changedPaths, lacksPart, shallowCopy } from "./fields.ts";
import type { KindRules } from "./kind-rules.ts";
import { checkTransforms } from "./repeated-transforms.ts";
import type { RewriteSource } from "./rewrite.ts";
import type { Steps } from "./steps.ts";
import { checkDroppedFields, keepUnknownFields } from "./unknown-fields.ts";

/** A call of `put`. */
export interface PutCall {
  readonly rules: KindRules;
  readonly subject: string;
  readonly input: unknown;
  readonly source: RewriteSource | undefined;
}

/**
 * Computes the value that a `put` stores. The schema runs once, unless a stored field might be lost
 * or transformed again.
 */
export function* computeStoredValue({
  rules,
  subject,
  input: given,
  source,
}: PutCall): Steps<unknown> {
  if (source === undefined) return yield* rules.parse(subject, given);
  // A schema may change its argument. Deeper parts that come from the source are frozen.
  const input = shallowCopy(given);
  let output = yield* rules.parse(subject, given);
  const changed = changedPaths(input, output);
  const rewrite = { rules, subject, source, input, output, changed };
  if (changed.length > 0) {
    yield* checkTransforms(rewrite);
    output = yield* keepUnknownFields(rewrite);
  }
  // The input shares its unchanged parts with the source, so it is faster to compare.
  if (source.isReplaced && lacksPart(changed.length === 0 ? input : output, source.value)) {
    yield* checkDroppedFields(rewrite, output);
  }
  return output;
}
