import { type CodecError, isCodecError } from "../errors.ts";
import type { StreamMessage } from "../codec/wire-messages.ts";
import type { Effect, StreamId } from "../core/effects.ts";
import type { SwimCore } from "../swim.ts";
import type { ClockPort, StreamConnection, StreamPort } from "./ports.ts";
import { acceptedStreamsMax } from "../limits.ts";
import { checkStream } from "./check-ports.ts";
import { type NoResponse, requestOnce, serveOnce } from "./exchange.ts";

/** The result of a stream, and whether it was useful to the core. */
export interface StreamOutcome {
  readonly answer: StreamMessage | NoResponse;
  readonly isUseful: boolean;
}

interface StreamsOptions {
  readonly core: SwimCore;
  readonly port: StreamPort;
  readonly clock: ClockPort;
  /** Aborts when all streams must end. */
  readonly stopped: AbortSignal;
  /** Passes an input to the core and executes its effects. Returns undefined if the core throws. */
  readonly act: <T>(feed: (nowMs: number) => T) => T | undefined;
  readonly onMistake: (error: unknown) => void;
}

const STOPPED: StreamOutcome = {
  answer: { type: "no-answer", reason: "the driver was stopped" },
  isUseful: false,
};

/**
 * The streams of a driver: those that the core requests, and those that peers open. Each carries
 * one message and its answer.
 */
export class Streams {
  readonly #options: StreamsOptions;
  readonly #waiting = new Map<StreamId, (outcome: StreamOutcome) => void>();
  #accepted = 0;
  #malformed = 0;

  constructor(options: StreamsOptions) {
    this.#options = options;
    options.stopped.addEventListener("abort", () => {
      for (const settle of this.#waiting.values()) settle(STOPPED);
      this.#waiting.clear();
    });
  }

  /** Number of messages, and of members in messages, that could not be decoded. */
  get malformed(): number {
    return this.#malformed;
  }

  /** Serves a stream that a peer opened. */
  accept(connection: StreamConnection): void {
    if (this.#accepted >= acceptedStreamsMax) {
      connection.destroy();
      return;
    }
    this.#accepted += 1;
    const limits = this.#limits(this.#options.core.config.streamTimeoutMs);
    const served = serveOnce(connection, (request) => this.#answer(request), limits);
    void served.finally(() => (this.#accepted -= 1));
  }

  /** Opens a stream for the core and reports the result to it. */
  async open(effect: Extract<Effect, { type: "open-stream" }>): Promise<void> {
    const { core, port, stopped, act } = this.#options;
    const { streamId, to, request, timeoutMs } = effect;
    const dial = async (signal: AbortSignal): Promise<StreamConnection> =>
      checkStream(await port.dial(to, { signal }));
    const answer = await requestOnce(dial, request, this.#limits(timeoutMs));
    if (stopped.aborted) return;
    const isUseful = act((nowMs) => {
      if (answer.type !== "no-answer") return core.handleStreamAnswer(streamId, answer, nowMs);
      core.handleStreamFailure(streamId, nowMs);
      return false;
    });
    this.#waiting.get(streamId)?.({ answer, isUseful: isUseful === true });
    this.#waiting.delete(streamId);
  }

  /** Returns the result of a stream. Call it synchronously after the core returns the stream ID. */
  async outcome(streamId: StreamId): Promise<StreamOutcome> {
    if (this.#options.stopped.aborted) return STOPPED;
    return await new Promise((resolve) => this.#waiting.set(streamId, resolve));
  }

  #answer(request: StreamMessage | CodecError): StreamMessage | undefined {
    const { core, stopped, act } = this.#options;
    if (stopped.aborted) return undefined;
    if (isCodecError(request)) {
      this.#malformed += 1;
      return { type: "error", message: request.message };
    }
    return act((nowMs) => core.handleStream(request, nowMs));
  }

  #limits(timeoutMs: number) {
    const { core, clock, onMistake, stopped: signal } = this.#options;
    const { compressStreams: compress, streamBytesMax: bytesMax } = core.config;
    const onDropped = (entries: number): void => void (this.#malformed += entries);
    return { clock, signal, compress, timeoutMs, bytesMax, onDropped, onMistake };
  }
}
