import { isThenable, mistake, ownBytes } from "./mistakes.ts";

/** Calls functions of the application, and reports their errors and wrong results. `what` names the function. */
export class Guard {
  readonly report: (error: unknown, what: string) => void;

  constructor(report: Guard["report"]) {
    this.report = report;
  }

  /** Returns undefined if the function throws. Does not wait for a promise, but reports its rejection. */
  call<T>(what: string, call: () => T): T | undefined {
    try {
      return this.#watch(what, call());
    } catch (error) {
      this.report(error, what);
      return undefined;
    }
  }

  /** A function that throws, or returns a promise or an error, has refused. */
  verdict(what: string, call: () => unknown): boolean {
    const [result] = this.call(what, () => [this.#watch(what, call())]) ?? [false];
    if (typeof result === "boolean") return result;
    this.report(mistake(`the result of ${what} must be true or false`, result), what);
    return Boolean(result) && !isThenable(result) && !(result instanceof Error);
  }

  /** Returns a copy of the result, or undefined if there is none or it is wrong. */
  bytes(what: string, bytesMax: number, call: () => unknown): Uint8Array | undefined {
    const result = this.call(what, call);
    if (result === undefined || result === null) return undefined;
    return this.call(what, () => ownBytes(result, `the result of ${what}`, bytesMax));
  }

  /** Returns no names if the result is wrong. */
  names(what: string, call: () => unknown): readonly string[] {
    const result = this.call(what, call) ?? [];
    if (Array.isArray(result) && result.every((name) => typeof name === "string")) return result;
    this.report(mistake(`the result of ${what} must be an array of strings`, result), what);
    return [];
  }

  #watch<T>(what: string, result: T): T {
    if (isThenable(result)) result.then(undefined, (error: unknown) => this.report(error, what));
    return result;
  }
}
