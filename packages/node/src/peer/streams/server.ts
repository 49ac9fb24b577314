import { type SerializedError, serializeError } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import * as z from "zod";
import type { Clock } from "../../base/clock.ts";
import { Channel } from "./channel.ts";
import type { ResponseOf, RequestOf, StreamCall, StreamProtocol } from "./table.ts";
import type { StreamsOf, StreamTable } from "./table.ts";

/**
 * Time for the caller to send the request of a streaming call, and to close the connection after
 * the response.
 */
const STREAM_TIMEOUT_MS = 30_000;

/** How often a node reports that its work on a streaming call advances. */
const STREAM_PROGRESS_MS = 1_000;

/** The handler of a download returns the data. The handler of a conversation gets the channel. */
type Handler<Call, Request> = Call extends { readonly receives: "bytes" }
  ? (request: Request) => AsyncIterable<Uint8Array>
  : (
      request: Request,
      streams: Call extends { readonly receives: "conversation" }
        ? { readonly channel: Channel }
        : StreamsOf<Call>,
    ) => Promise<ResponseOf<Call, unknown>>;

/** One handler for each call of a table. */
export type StreamHandlers<T extends StreamTable> = {
  readonly [Name in keyof T]: Handler<T[Name], RequestOf<T, Name>>;
};

/**
 * A handler without its specific types. The request has already been validated against the call
 * table.
 */
type CheckedHandler = (request: object, streams: object) => unknown;

export interface StreamServerOptions<T extends StreamTable> {
  readonly clock: Clock;
  /**
   * Gets the checked request. It may throw to refuse the call. `signal` aborts when the connection
   * ends.
   */
  readonly accept: (
    request: RequestOf<T>,
    signal: AbortSignal,
  ) => StreamHandlers<T> | Promise<StreamHandlers<T>>;
}

/**
 * Serves the one call of a connection. Resolves to the error that the caller was sent, if any.
 * Never rejects.
 */
export async function serveStream<T extends StreamTable>(
  connection: Connection,
  { calls, format }: StreamProtocol<T>,
  { clock, accept }: StreamServerOptions<T>,
): Promise<SerializedError | undefined> {
  const channel = new Channel(connection);
  const finish = (lastMessage: object): void => {
    channel.endData();
    channel.sendMessage(lastMessage);
    // The caller closes the connection. If this node did so while data still arrive, the response
    // could be lost.
    closeLater(channel, clock);
  };
  try {
    const cancelTimeout = closeLater(channel, clock);
    const { call, request } = await readRequest(channel, calls).finally(cancelTimeout);
    const handlers = await accept(request as RequestOf<T>, channel.signal);
    const handler = handlers[request.type] as unknown as CheckedHandler;
    const progress = progressSender(channel, clock);
    const result = handler(request, { channel, upload: channel.bytes(), progress });
    finish(format.encodeAnswer(await awaitAnswer(channel, call, result)));
    return undefined;
  } catch (error) {
    const sentError = serializeError(error);
    finish(format.encodeError(sentError));
    return sentError;
  }
}

const namedRequestSchema = z.looseObject({ type: z.string() });

async function readRequest(
  channel: Channel,
  calls: StreamTable,
): Promise<{ readonly call: StreamCall; readonly request: { readonly type: string } }> {
  const message = await channel.nextMessage(namedRequestSchema);
  const call = Object.hasOwn(calls, message.type) ? calls[message.type] : undefined;
  if (call === undefined) throw channel.errors.invalid();
  return { call, request: { type: message.type, ...channel.check(message, call.request) } };
}

/**
 * Waits for the `result` of a handler, and sends it if it is a download. Resolves to the fields of
 * the response.
 */
async function awaitAnswer(channel: Channel, call: StreamCall, result: unknown): Promise<object> {
  if (call.receives === "bytes") {
    for await (const data of result as AsyncIterable<Uint8Array>) await channel.sendData(data);
    return {};
  }
  const answer = await (result as Promise<object>);
  return call.answer === undefined ? {} : answer;
}

/**
 * Returns a throttled function that sends at most one progress message per `STREAM_PROGRESS_MS`.
 */
export function progressSender(
  channel: Channel,
  clock: Clock,
  content = (): Uint8Array => Uint8Array.of(0),
): () => void {
  let sentAtMs = clock.now();
  return () => {
    if (Math.abs(clock.now() - sentAtMs) < STREAM_PROGRESS_MS) return;
    sentAtMs = clock.now();
    channel.sendData(content()).catch(() => undefined);
  };
}

/** Closes the channel unless the other side does so in time. Returns a cancel function. */
function closeLater(channel: Channel, clock: Clock): () => void {
  const cancel = clock.setTimer(STREAM_TIMEOUT_MS, () => channel.close(), { ref: false });
  channel.signal.addEventListener("abort", cancel, { once: true });
  return cancel;
}
