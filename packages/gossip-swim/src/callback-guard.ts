import { isThenable, invalidValueError, copyBytesArgument } from "./argument-checks.ts";

/**
 * Invokes application callbacks and reports their errors and invalid results. `what` names the
 * callback.
 */
export class CallbackGuard {
  readonly report: (error: unknown, what: string) => void;

  constructor(report: CallbackGuard["report"]) {
    this.report = report;
  }

  /**
   * Invokes a callback, and returns undefined if it throws. A returned promise is not awaited, but
   * its rejection is reported.
   */
  call<T>(what: string, call: () => T): T | undefined {
    try {
      return this.#watch(what, call());
    } catch (error) {
      this.report(error, what);
      return undefined;
    }
  }

  /**
   * Invokes a callback that allows or denies something. Throwing, or returning a promise or an
   * error, counts as a denial.
   */
  verdict(what: string, call: () => unknown): boolean {
    const [result] = this.call(what, () => [this.#watch(what, call())]) ?? [false];
    if (typeof result === "boolean") return result;
    this.report(invalidValueError(`the result of ${what} must be true or false`, result), what);
    return Boolean(result) && !isThenable(result) && !(result instanceof Error);
  }

  /**
   * Invokes a callback that returns bytes. Returns a copy, or undefined if the result is missing or
   * invalid.
   */
  bytes(what: string, bytesMax: number, call: () => unknown): Uint8Array | undefined {
    const result = this.call(what, call);
    if (result === undefined || result === null) return undefined;
    return this.call(what, () => copyBytesArgument(result, `the result of ${what}`, bytesMax));
  }

  /**
   * Invokes a callback that returns member names. Returns an empty list if the result is invalid.
   */
  names(what: string, call: () => unknown): readonly string[] {
    const result = this.call(what, call) ?? [];
    if (Array.isArray(result) && result.every((name) => typeof name === "string")) return result;
    this.report(
      invalidValueError(`the result of ${what} must be an array of strings`, result),
      what,
    );
    return [];
  }

  #watch<T>(what: string, result: T): T {
    if (isThenable(result)) result.then(undefined, (error: unknown) => this.report(error, what));
    return result;
  }
}
