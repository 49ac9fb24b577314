import type { AppliedEntry, StateMachine } from "../state-machine.ts";
import { typeNameOf } from "../internal/is-bytes.ts";
import { withResolvers } from "../internal/with-resolvers.ts";
import { machineFailure, machineMistake } from "./errors.ts";
import { startSnapshot } from "./machine-snapshot.ts";
import { checkMethods } from "../arguments.ts";

/** A state machine whose mistakes are errors with the code `state-machine`. */
export class GuardedMachine<R = unknown> implements StateMachine<R> {
  readonly #inner: StateMachine<R>;
  #mayHaveState: boolean;
  /** Resolves when a snapshot no longer reads the live state. */
  #frozen: Promise<undefined> | undefined;

  constructor(
    inner: StateMachine<R>,
    { name = "stateMachine", mayHaveState = false }: { name?: string; mayHaveState?: boolean } = {},
  ) {
    checkMethods(name, inner, ["apply", "snapshot", "restore"]);
    this.#inner = inner;
    this.#mayHaveState = mayHaveState;
  }

  async apply(entries: readonly AppliedEntry[]): Promise<readonly R[]> {
    if (this.#frozen !== undefined) await this.#frozen;
    this.#mayHaveState = true;
    const { length } = entries;
    try {
      const results: unknown = await this.#inner.apply(entries);
      if (Array.isArray(results) && results.length === length) return results as R[];
      const found = Array.isArray(results)
        ? `${results.length} results`
        : `the type ${typeNameOf(results)}`;
      throw new RangeError(
        `${length} entries gave ${found}. Return an array with one result for each entry`,
      );
    } catch (cause) {
      throw machineFailure("apply", cause);
    }
  }

  /** Read the result to its end, or call its `return`. */
  snapshot(): AsyncIterableIterator<Uint8Array> {
    const { promise, resolve } = withResolvers<undefined>();
    // A generator function cannot capture anything in its call, so the state must stand still for it.
    if (typeNameOf(Reflect.get(this.#inner, "snapshot")).endsWith("GeneratorFunction"))
      this.#frozen = promise;
    return startSnapshot(this.#inner, {
      mayHaveState: this.#mayHaveState,
      onEnd: () => resolve(undefined),
    });
  }

  async restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#frozen;
    const reading = new Reading(chunks);
    try {
      await this.#inner.restore(index, reading.chunks());
      await reading.checkComplete();
    } catch (cause) {
      throw machineFailure("restore", cause);
    }
    this.#mayHaveState = reading.bytes > 0;
  }

  releasedBytes(): number {
    return this.#inner.releasedBytes?.() ?? 0;
  }

  fingerprint(): unknown {
    return this.#inner.fingerprint?.();
  }
}

/** Records how a `restore` reads its snapshot. */
class Reading {
  readonly #source: AsyncIterator<Uint8Array>;
  #failure: { readonly error: unknown } | undefined;
  bytes = 0;

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#source = chunks[Symbol.asyncIterator]();
  }

  /** A reader that stops does not close the source, so that a rest can still be found. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    for (let chunk = await this.#next(); chunk !== undefined; chunk = await this.#next())
      yield chunk;
  }

  /** Throws if bytes were left unread, or if the reader has swallowed an error. */
  async checkComplete(): Promise<void> {
    const read = this.bytes;
    let rest = await this.#next();
    while (rest?.byteLength === 0) rest = await this.#next();
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.bytes === read) return;
    throw machineMistake(
      `restore returned after ${read} bytes, before the end of the snapshot. Await all chunks`,
    );
  }

  async #next(): Promise<Uint8Array | undefined> {
    try {
      const next = await this.#source.next();
      if (next.done === true) return undefined;
      this.bytes += next.value.byteLength;
      return next.value;
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }
}
