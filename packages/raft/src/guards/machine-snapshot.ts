import type { StateMachine } from "../state-machine.ts";
import { isBytes, typeNameOf } from "../internal/is-bytes.ts";
import { SnapshotRejectedError, machineFailure, stateMachineContractError } from "./errors.ts";

interface SnapshotContext {
  /** The iterators and streams that gave chunks for earlier snapshots. */
  readonly usedIterators: WeakSet<object>;
  readonly onEmpty: () => void;
  readonly onEnd: () => void;
}

/**
 * Calls `snapshot` and asks for the first chunk immediately, so that a generator begins before the
 * next entry. Yields copies of the chunks.
 * @throws RaftNodeError `state-machine` while it is read.
 */
export function startSnapshot(
  machine: StateMachine,
  context: SnapshotContext,
): AsyncIterableIterator<Uint8Array> {
  const chunks = checkedChunks(machine, context);
  const first = chunks.next();
  // The reader gets this error later.
  first.catch(() => undefined);
  const ahead = [first];
  return {
    next: () => ahead.pop() ?? chunks.next(),
    return: () => chunks.return(undefined),
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

async function* checkedChunks(
  machine: StateMachine,
  context: SnapshotContext,
): AsyncGenerator<Uint8Array> {
  let last: { readonly chunk: Uint8Array; readonly copy: Uint8Array } | undefined;
  try {
    const source = iterableOf(machine.snapshot());
    // A stream reads ahead. If it reuses a buffer, a chunk is overwritten before it can be copied.
    const isStream = "pipe" in source || "getReader" in source;
    const wasRead =
      Reflect.get(source, "readableDidRead") === true || context.usedIterators.has(source);
    for await (const chunk of source) {
      // The types cannot prevent this, because a Node stream yields `any`.
      if (!isBytes(chunk)) {
        throw refusal(
          `has a chunk of the type ${typeNameOf(chunk)}`,
          "Yield only Uint8Arrays, as in Readable.from([Buffer.from(text)])",
        );
      }
      if (
        isStream &&
        last?.chunk.buffer === chunk.buffer &&
        Buffer.compare(last.chunk, last.copy) !== 0
      ) {
        throw refusal("is a stream that reuses its buffer", "Use a new buffer for each chunk");
      }
      last = { chunk, copy: new Uint8Array(chunk) };
      if (isStream || "next" in source) context.usedIterators.add(source);
      yield last.copy;
    }
    if (last !== undefined) return;
    if (wasRead) {
      throw new SnapshotRejectedError(
        "was already read, and has no chunk. It was not stored, and the log is unchanged. Create a new stream in each call",
      );
    }
    context.onEmpty();
  } catch (cause) {
    throw machineFailure("snapshot", cause);
  } finally {
    context.onEnd();
  }
}

function iterableOf(source: unknown): AsyncIterable<unknown> {
  const isObject = typeof source === "object" && source !== null && !isBytes(source);
  if (isObject && (Symbol.asyncIterator in source || Symbol.iterator in source)) {
    return source as AsyncIterable<unknown>;
  }
  if (source instanceof Promise) source.catch(() => undefined);
  throw refusal(
    `returned the type ${typeNameOf(source)}`,
    "Return an async iterable, as in Readable.from([bytes])",
  );
}

function refusal(what: string, advice: string): Error {
  return stateMachineContractError(
    `snapshot ${what}. The snapshot was not stored, and the log is unchanged. ${advice}`,
  );
}
