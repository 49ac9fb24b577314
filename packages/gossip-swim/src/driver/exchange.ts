import type { StreamMessage } from "../codec/wire-messages.ts";
import { onAbort } from "./or-aborted.ts";
import type { ClockPort, StreamConnection } from "./ports.ts";
import { encodeStream } from "../codec/stream/encode-stream.ts";
import { StreamReader } from "../codec/stream/stream-reader.ts";
import { type CodecError, isCodecError, SwimError } from "../errors.ts";
import { requireBytes } from "../argument-checks.ts";
import { isPortMisuse } from "./check-ports.ts";

/** A request that received no response. `reason` is a user-facing message. */
export interface NoResponse {
  readonly type: "no-answer";
  readonly reason: string;
}

/** Reads one message. Does not close the stream; leaving a `for await` loop would. */
async function readMessage(
  connection: StreamConnection,
  options: ExchangeOptions,
): Promise<StreamMessage | undefined> {
  const reader = new StreamReader(options);
  const chunks = connection.frames[Symbol.asyncIterator]();
  for (;;) {
    const next = await chunks.next();
    if (next.done === true) return undefined;
    requireBytes(next.value, "a frame of a stream");
    const message = reader.push(next.value);
    if (message === undefined) continue;
    options.onDropped(reader.dropped);
    return message;
  }
}

interface ExchangeOptions {
  readonly clock: ClockPort;
  /** Maximum bytes of a message. */
  readonly bytesMax: number;
  /** Called with the number of invalid members in a message. */
  readonly onDropped: (entries: number) => void;
  /** Called if the exchange fails because of a faulty port implementation. */
  readonly onMistake: (error: unknown) => void;
  readonly compress: boolean;
  readonly timeoutMs: number;
  /** Cancels the exchange. */
  readonly signal: AbortSignal;
}

/**
 * Opens a stream, sends a message and returns the response, or the reason why none came. The stream
 * is closed in any case.
 */
export async function requestOnce(
  dial: (signal: AbortSignal) => Promise<StreamConnection>,
  request: StreamMessage,
  options: ExchangeOptions,
): Promise<StreamMessage | NoResponse> {
  let answer: StreamMessage | undefined;
  const failure = await withDeadline(options, async (signal) => {
    const connection = await dial(signal);
    destroyOnAbort(connection, signal);
    try {
      await connection.send(encodeStream(request, options));
      // Application messages have no response.
      if (request.type !== "user") answer = await readMessage(connection, options);
      await connection.close();
    } catch (error) {
      connection.destroy();
      throw error;
    }
  });
  if (answer !== undefined) return answer;
  const hungUp = "it hung up, as a cluster with another label does";
  return { type: "no-answer", reason: failure instanceof Error ? failure.message : hungUp };
}

/**
 * Serves one message on a stream that a peer opened, then closes the stream. `answer` is also
 * called for invalid messages.
 */
export async function serveOnce(
  connection: StreamConnection,
  answer: (request: StreamMessage | CodecError) => StreamMessage | undefined,
  options: ExchangeOptions,
): Promise<void> {
  await withDeadline(options, async (signal) => {
    destroyOnAbort(connection, signal);
    try {
      const request = await readMessage(connection, options).catch(codecError);
      const reply = request && answer(request);
      if (reply !== undefined) await connection.send(encodeStream(reply, options));
      await connection.close();
    } catch (error) {
      connection.destroy();
      throw error;
    }
  });
}

function codecError(error: unknown): CodecError {
  if (isCodecError(error)) return error;
  throw error;
}

function destroyOnAbort(connection: StreamConnection, signal: AbortSignal): void {
  if (signal.aborted) {
    connection.destroy();
    throw new SwimError("aborted", "the exchange took too long");
  }
  signal.addEventListener("abort", () => connection.destroy(), { once: true });
}

/** Runs work with a deadline and a signal. Returns the error, if it failed. */
async function withDeadline(
  options: ExchangeOptions,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<unknown> {
  const abort = new AbortController();
  const cut = (): void => abort.abort(new SwimError("aborted", "the exchange took too long"));
  const cancelTimer = options.clock.setTimer(options.timeoutMs, cut);
  const release = onAbort(options.signal, cut);
  const cutOff = new Promise((resolve) => {
    onAbort(abort.signal, () => resolve(abort.signal.reason));
  });
  try {
    const failure = await Promise.race([
      cutOff,
      work(abort.signal).catch((error: unknown) => error),
    ]);
    if (isPortMisuse(failure)) options.onMistake(failure);
    return failure;
  } finally {
    cancelTimer();
    release();
  }
}
