import type { IncomingMessage } from "node:http";
import { availableParallelism } from "node:os";
import { createConcurrencyLimiter, forwardAbort, orTimeout } from "@waggle/swarm-state/internal";
import { textAt } from "../../base/json.ts";
import type { AgentClock } from "../../clock.ts";
import { ExecutorError, textOf } from "../../errors.ts";
import {
  API_MINOR_MAX,
  API_MINOR_MIN,
  CALL_TIMEOUT_MS,
  ENGINE_SILENCE_MS,
  SLOW_START_MS,
  CONCURRENT_STARTS_PER_CORE,
} from "../limits.ts";
import { createSender, readBody, type Send } from "./connection.ts";
import type { Method, SendOptions } from "./connection.ts";
import { EngineError } from "./errors.ts";
import { Pinger } from "./pinger.ts";

/**
 * Limits how many containers start at the same time. Their network setup spins on one lock of the
 * kernel, so more concurrent starts take longer in total. A slow start, such as one that waits for
 * a volume, no longer counts.
 */
export class StartQueue {
  readonly #clock: AgentClock;
  readonly #limited: ReturnType<typeof createConcurrencyLimiter>;

  constructor(clock: AgentClock, startsMax: number) {
    this.#clock = clock;
    this.#limited = createConcurrencyLimiter(startsMax);
  }

  /** Calls `start` in the order of the requests, and settles like it. */
  async run<T>(start: () => Promise<T>): Promise<T> {
    const { started } = await this.#limited(async () => {
      const started = start();
      await orTimeout(this.#clock, SLOW_START_MS, started).catch(() => undefined);
      return { started };
    });
    return started;
  }
}

export interface CallOptions extends Omit<SendOptions, "signal" | "inTurn"> {
  /** Objects are sent as JSON. `undefined` values are omitted. */
  readonly query?: Readonly<Record<string, string | number | object | undefined>> | undefined;
  readonly signal?: AbortSignal | undefined;
  /** For the complete response. Default: {@link CALL_TIMEOUT_MS}. */
  readonly timeoutMs?: number | undefined;
}

/** What most parts of the executor need to work with its Engine. */
export interface EngineContext {
  readonly engine: EngineClient;
  readonly clock: AgentClock;
}

/** Calls the API of a Docker Engine, in the newest version that both sides support. */
export class EngineClient {
  readonly starts: StartQueue;
  /** The `keepLog` callback of `Executor.open`, shared by all code that removes containers. */
  keepLog: ((taskId: string) => Promise<void>) | undefined;
  readonly #request: Send;
  readonly #pinger: Pinger;
  readonly #clock: AgentClock;
  /** The abort controllers of in-flight calls. */
  readonly #calls = new Set<AbortController>();
  #apiMinor: Promise<number> | undefined;
  #responseCount = 0;
  #failure: EngineError | undefined;

  constructor(socketPath: string, clock: AgentClock) {
    this.#request = createSender(socketPath);
    this.#pinger = new Pinger(socketPath);
    this.#clock = clock;
    this.starts = new StartQueue(clock, CONCURRENT_STARTS_PER_CORE * availableParallelism());
  }

  /** Minor version of the API: 41 means 1.41. */
  apiMinor(): Promise<number> {
    if (this.#apiMinor !== undefined) return this.#apiMinor;
    const asked = this.#negotiate();
    this.#apiMinor = asked;
    asked.catch(() => {
      if (this.#apiMinor === asked) this.#apiMinor = undefined;
    });
    return asked;
  }

  /** Negotiates the API version again at the next call. Call it after a restart of the Engine. */
  reset(): void {
    this.#apiMinor = undefined;
  }

  /** Resolves when a ping was answered or has failed. It does not wait for other calls. */
  async ping(signal: AbortSignal): Promise<void> {
    if (await this.#pinger.ping(signal)) this.#responseCount += 1;
  }

  /** The number of responses so far. */
  answers(): number {
    return this.#responseCount;
  }

  /**
   * Makes running and later calls fail with `error`, until it is called with `undefined`. Open
   * streams and pings continue.
   */
  failCalls(error: EngineError | undefined): void {
    this.#failure = error;
    if (error !== undefined) for (const call of this.#calls) call.abort(error);
  }

  /** Resolves with the JSON of the response. @throws EngineError, ExecutorError. */
  async call(method: Method, path: string, options: CallOptions = {}): Promise<unknown> {
    const { timeoutMs = CALL_TIMEOUT_MS, signal } = options;
    return this.#withTimeout(timeoutMs, signal, async (both) => {
      const inTurn = timeoutMs <= CALL_TIMEOUT_MS;
      const response = await this.#send(method, path, { ...options, signal: both, inTurn });
      const text = await readBody(response);
      return text === "" ? undefined : parse(text);
    });
  }

  /**
   * Resolves with a response whose body is a stream without time limit.
   * @throws EngineError, ExecutorError.
   */
  stream(method: Method, path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const { signal = new AbortController().signal } = options;
    return this.#send(method, path, { ...options, signal, inTurn: false });
  }

  async #send(
    method: Method,
    path: string,
    options: CallOptions & { readonly signal: AbortSignal; readonly inTurn: boolean },
  ): Promise<IncomingMessage> {
    // An Engine that cannot accept this call must not seem alive.
    this.#pinger.reconnect();
    const versioned = `/v1.${await this.apiMinor()}${path}${queryOf(options.query)}`;
    const response = await this.#request(method, versioned, options);
    this.#responseCount += 1;
    const status = response.statusCode ?? 500;
    if (status < 400) return response;
    throw new EngineError(status, messageOf(await readBody(response)) || `status ${status}`);
  }

  async #sendPing(signal: AbortSignal): Promise<IncomingMessage> {
    const response = await this.#request("GET", "/_ping", { signal, inTurn: false });
    this.#responseCount += 1;
    await readBody(response);
    return response;
  }

  /** Negotiates the API version. No single version works with all Engines. */
  async #negotiate(): Promise<number> {
    const response = await this.#withTimeout(ENGINE_SILENCE_MS, undefined, (signal) =>
      this.#sendPing(signal),
    );
    const version = String(response.headers["api-version"]);
    const minor = Number(/^1\.(\d{1,4})$/.exec(version)?.[1]);
    if (response.statusCode !== 200) {
      throw new EngineError(0, `the Docker Engine is not ready: status ${response.statusCode}`);
    }
    if (minor >= API_MINOR_MIN) return Math.min(minor, API_MINOR_MAX);
    throw new ExecutorError(
      "platform-unsupported",
      `the Docker Engine offers API version ${version}; 1.${API_MINOR_MIN} is required: use Docker 20.10 or later`,
    );
  }

  async #withTimeout<T>(
    timeoutMs: number,
    signal: AbortSignal | undefined,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    if (this.#failure !== undefined) throw this.#failure;
    const expired = new AbortController();
    const cancelTimer = this.#clock.setTimer(timeoutMs, () => {
      const message = `the Docker Engine did not answer within ${timeoutMs / 1000} s`;
      expired.abort(new EngineError(0, message));
    });
    this.#calls.add(expired);
    const release = forwardAbort(signal, expired);
    try {
      return await work(expired.signal);
    } catch (error) {
      signal?.throwIfAborted();
      expired.signal.throwIfAborted();
      throw error;
    } finally {
      this.#calls.delete(expired);
      release();
      cancelTimer();
    }
  }
}

function queryOf(query: CallOptions["query"] = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined) continue;
    parameters.append(name, typeof value === "object" ? JSON.stringify(value) : String(value));
  }
  return parameters.size === 0 ? "" : `?${parameters.toString()}`;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new EngineError(500, `the Docker Engine sent invalid JSON: ${textOf(error)}`);
  }
}

/** Errors have the format `{"message":"…"}`. For any other body, returns its beginning. */
function messageOf(body: string): string {
  try {
    return textAt(JSON.parse(body), "message").trim();
  } catch {
    return body.trim().slice(0, 500);
  }
}
