import type { Exchange, Reply } from "../http/exchange.ts";
import {
  createStreamWriter,
  abortSignalOnClose,
  type StreamWriter,
} from "../http/stream-writer.ts";
import type { TimeSlicer } from "../http/time-slicer.ts";
import type { EventsPort } from "../ports.ts";
import { openEngineEvents } from "./engine-events.ts";
import { EventReader } from "./event-reader.ts";
import type { EventRequest } from "./event-request.ts";

/** The longest delay of a timer. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** The dependencies of an event stream. */
export interface EventSource extends EventsPort {
  readonly request: EventRequest;
  readonly timeSlicer: TimeSlicer;
}

/**
 * Writes the events of the swarm and of the node's Docker Engine until `until`. If the manager or
 * the Engine stops before, the connection is cut, so that the client does not take the stream as
 * complete.
 * @throws EngineApiError 503 if the Engine does not respond.
 */
export async function streamEvents(exchange: Exchange, source: EventSource): Promise<Reply> {
  const { response, ports } = exchange;
  const { request, history } = source;
  const signal = abortSignalOnClose(response);
  if (signal.aborted) return { type: "handled" };
  const reader = new EventReader(history, request, exchange.caller);
  const engine = request.wantsLocal ? ports.engine?.() : undefined;
  const local = engine && (await openEngineEvents(engine, exchange, { ...request, signal }));
  reader.include(local?.past ?? []);
  response.writeHead(200, { "Content-Type": "application/json" }).flushHeaders();
  const writer = createStreamWriter(response);
  const stream = { ...source, reader, writer, signal, now: () => ports.now() };
  try {
    await writeAvailable(stream);
    await Promise.all([follow(stream), local?.coming && followEngine(stream, local.coming)]);
    response.end();
  } catch {
    response.destroy();
  }
  return { type: "handled" };
}

interface Stream extends EventSource {
  readonly reader: EventReader;
  readonly writer: StreamWriter;
  readonly signal: AbortSignal;
  readonly now: () => number;
}

async function writeAvailable({ reader, writer, timeSlicer, signal }: Stream): Promise<void> {
  for (let lines = reader.next(); lines !== undefined; lines = reader.next()) {
    if (lines !== "") await writer.write(Buffer.from(lines));
    await timeSlicer.pause();
    signal.throwIfAborted();
  }
}

async function follow(stream: Stream): Promise<void> {
  const { reader, history, request, writer, timeSlicer, signal } = stream;
  while (!reader.isPastUntil) {
    signal.throwIfAborted();
    if (history.isClosed) throw new Error("the manager has stopped");
    const seenUs = history.latestUs;
    await writeAvailable(stream);
    const leftMs = (request.untilUs ?? Infinity) / 1_000 - stream.now();
    if (leftMs < 0) break;
    if (history.latestUs === seenUs) await nextChange(stream, leftMs);
    await timeSlicer.pause();
  }
  // A follower may not have applied all changes before `until` yet.
  const isComplete =
    reader.isPastUntil ||
    (await stream.catchUp().then(
      () => true,
      () => false,
    ));
  await writeAvailable(stream);
  if (isComplete) return;
  const gap = reader.gap("this manager reaches no leader, so the last events may be missing");
  await writer.write(Buffer.from(gap));
}

async function followEngine(
  { writer, request }: Stream,
  coming: AsyncIterable<string>,
): Promise<void> {
  for await (const lines of coming) await writer.write(Buffer.from(lines));
  if (request.untilUs === undefined) throw new Error("the Docker Engine has stopped");
}

/** Resolves after a change of the history, the end of the stream, or the timeout. */
function nextChange({ history, signal }: Stream, timeoutMs: number): Promise<void> {
  if (signal.aborted || history.isClosed) return Promise.resolve();
  return new Promise((resolve) => {
    const done = (): void => {
      unsubscribe();
      clearTimeout(timer);
      signal.removeEventListener("abort", done);
      resolve();
    };
    const unsubscribe = history.subscribe(done);
    const timer = setTimeout(done, Math.min(timeoutMs + 1, TIMER_MS_MAX));
    signal.addEventListener("abort", done);
  });
}
