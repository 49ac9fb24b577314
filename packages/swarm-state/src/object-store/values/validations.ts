import { runSteps } from "../steps.ts";
import { computeValue } from "./compute-value.ts";
import { deepCopy, isSame, shallowCopy } from "./fields.ts";
import type { Write } from "./write.ts";

/** The validation result of a write. */
export interface ValidationOutcome {
  /** Returns the value to store, or throws why there is none. Unset while the schema is running. */
  take?: () => unknown;
}

/**
 * Caches the results of asynchronous validation, so that they are available when a transaction
 * reruns.
 */
export class Validations {
  /** One for each schema that is still running. They never reject. */
  readonly running: Promise<unknown>[] = [];
  #bySubject:
    | Map<string, { readonly call: Write; readonly answer: ValidationOutcome }[]>
    | undefined;

  validate(given: Write): ValidationOutcome {
    if (!given.rules.isAsync) {
      const input = shallowCopy(given.input);
      const value = runSteps(computeValue(given));
      if (!(value instanceof Promise)) return { take: () => value };
      // Now `isAsync` is set. Start again, on a copy.
      value.catch(() => undefined);
      return this.validate({ ...given, input });
    }
    const earlier = this.#bySubject?.get(given.subject) ?? [];
    const known = earlier.find(({ call }) =>
      (["input", "stored", "isNewer", "patched"] as const).every((part) =>
        isSame(call[part], given[part]),
      ),
    );
    if (known !== undefined) return known.answer;
    // Both the caller and the schema may change the input in the meantime.
    const call = { ...given, input: deepCopy(given.input) };
    const value = runSteps(computeValue({ ...given, input: deepCopy(given.input) }));
    if (!(value instanceof Promise)) return { take: () => value };
    const answer: ValidationOutcome = {};
    this.running.push(
      value.then(
        (result: unknown) => (answer.take = () => result),
        (error: unknown) =>
          (answer.take = () => {
            throw error;
          }),
      ),
    );
    (this.#bySubject ??= new Map()).set(given.subject, [...earlier, { call, answer }]);
    return answer;
  }
}
