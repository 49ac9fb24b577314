import type { Operation } from "#simkit";
import { isRaftNodeError } from "../errors.ts";

/**
 * The calls of clients and their results, for `checkLinearizable`. Refused calls had no effect and
 * are left out. Calls with an unknown outcome may have had an effect and have no output.
 */
export class ClientHistory<Input, Output> {
  readonly #nowMs: () => number;
  readonly #operations: Operation<Input, Output>[] = [];
  readonly #refused = new Set<number>();
  #open = 0;
  readonly counts = { done: 0, refused: 0, unknown: 0 };

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Number of calls without an outcome. */
  get open(): number {
    return this.#open;
  }

  /** The recorded operations. Those without an outcome yet count as unknown. */
  operations(): readonly Operation<Input, Output>[] {
    return this.#operations.filter((_, at) => !this.#refused.has(at));
  }

  /**
   * Records a call now and its outcome later. Never rejects. Errors other than RaftNodeError count
   * as unknown.
   */
  async note(client: string, input: Input, call: Promise<Output>): Promise<void> {
    const at = this.#operations.length;
    const calledAt = this.#nowMs();
    const open = { client, input, output: undefined, calledAt, returnedAt: Infinity };
    this.#operations.push(open);
    this.#open += 1;
    try {
      const output = await call;
      this.#operations[at] = { ...open, output, returnedAt: this.#nowMs() };
      this.counts.done += 1;
    } catch (error) {
      if (isRaftNodeError(error) && error.outcome === "refused") {
        this.#refused.add(at);
        this.counts.refused += 1;
      } else this.counts.unknown += 1;
    }
    this.#open -= 1;
  }
}
