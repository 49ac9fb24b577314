import { orAborted, orTimeout } from "../helpers/promises.ts";
import { describeValue, isPromise, isRefusal, messageOf } from "../helpers/values.ts";
import { checkedTime, checkLimit } from "../core/options.ts";
import { StoreError } from "../core/errors.ts";
import { isPlain } from "../helpers/schema/schema.ts";
import { checkMethods, checkOptions } from "./arguments.ts";
import { TIMEOUT_MS_DEFAULT, TIMEOUT_MS_MAX } from "./limits.ts";
import type { StoreClock, WaitOptions } from "./options.ts";
import type { Log } from "./store.ts";

/**
 * How long the store waits for a log that ignores its timeout. The log's own error is better, since
 * it knows the outcome.
 */
const LOG_GRACE_MS = 1_000;

/** The result of `apply` for an entry. */
export type ApplyOutcome = "committed" | "conflict" | "ignored";

/**
 * Performs the waits of one `update` or `read` under a shared deadline. Its errors say whether the
 * state may have changed.
 */
export class LogCall {
  readonly timeoutMs: number;
  readonly #log: Log;
  readonly #clock: StoreClock;
  readonly #signal: AbortSignal | undefined;
  readonly #startMs: number;

  constructor(log: Log, clock: StoreClock, options: WaitOptions = {}) {
    checkOptions(options, ["timeoutMs", "signal"]);
    const { timeoutMs = TIMEOUT_MS_DEFAULT, signal } = options;
    checkLimit("timeoutMs", timeoutMs, TIMEOUT_MS_MAX);
    if (signal !== undefined) checkMethods("signal", signal, ["addEventListener"]);
    this.#log = log;
    this.#clock = clock;
    this.#signal = signal;
    this.timeoutMs = timeoutMs;
    this.#startMs = checkedTime(clock.now());
  }

  async read(): Promise<void> {
    const options = this.#remaining();
    try {
      await this.#answer("read", this.#log.read(options), options.timeoutMs);
    } catch (cause) {
      throw unavailable(
        `this member cannot tell whether it is up to date (${messageOf(cause)})`,
        cause,
      );
    }
  }

  /** Resolves to the index of the entry, or to undefined after a conflict. */
  async submit(data: Uint8Array): Promise<number | undefined> {
    const options = this.#remaining();
    try {
      const answer = await this.#answer(
        "submit",
        this.#log.submit(data, options),
        options.timeoutMs,
      );
      const { index, result } = isPlain(answer) ? answer : {};
      if (result === "conflict") return undefined;
      if (result === "committed" && typeof index === "number") return index;
      throw new TypeError(
        "the log's submit() must resolve to { index, result }, with the result of the store's apply()",
      );
    } catch (cause) {
      if (isRefusal(cause)) {
        throw unavailable(`the log refused the transaction (${messageOf(cause)})`, cause);
      }
      const message = `the outcome of the transaction is unknown (${messageOf(cause)}); read before you repeat it`;
      throw new StoreError("unknown-outcome", message, { cause });
    }
  }

  /** Waits for other transactions. Resolves to whether they have ended. */
  async waitFor(others: Promise<unknown>): Promise<boolean> {
    const { timeoutMs, signal } = this.#remaining();
    const ended = signal === undefined ? others : orAborted(others, signal).catch(() => "timeout");
    return (await orTimeout(this.#clock, timeoutMs, ended)) !== "timeout";
  }

  /** Waits for an asynchronous schema. */
  async waitForSchema(answered: Promise<unknown>): Promise<void> {
    if (await this.waitFor(answered)) return;
    if (this.#signal?.aborted === true) {
      throw unavailable("the caller aborted", this.#signal.reason);
    }
    throw unavailable(`the schema did not answer within ${this.timeoutMs} ms`);
  }

  async #answer(method: string, answer: unknown, timeoutMs: number): Promise<unknown> {
    if (!isPromise(answer)) {
      throw new TypeError(
        `the log's ${method}() must return a promise, not ${describeValue(answer)}`,
      );
    }
    const result = await orTimeout(this.#clock, timeoutMs + LOG_GRACE_MS, Promise.resolve(answer));
    if (result === "timeout") throw new Error(`the log's ${method}() did not end in time`);
    return result;
  }

  /** Returns the remaining timeout. Throws if the call has timed out or was aborted. */
  #remaining(): Required<WaitOptions> {
    const signal = this.#signal;
    if (signal?.aborted === true) throw unavailable("the caller aborted", signal.reason);
    const timeoutMs = Math.ceil(this.timeoutMs - Math.max(0, this.#clock.now() - this.#startMs));
    if (timeoutMs > 0) return { timeoutMs, signal };
    throw unavailable(`other transactions on the same objects came first for ${this.timeoutMs} ms`);
  }
}

function unavailable(reason: string, cause?: unknown): StoreError {
  return new StoreError("unavailable", `${reason}; a retry is safe, here or on another member`, {
    cause,
  });
}
