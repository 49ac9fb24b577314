import { once } from "node:events";
import { Agent, type ClientRequest, type IncomingMessage, request } from "node:http";
import { type Duplex, Readable, type Writable } from "node:stream";
import { type Clock, systemClock } from "./clock.ts";
import { inferDockerReason } from "./docker-reasons.ts";
import {
  type Endpoint,
  type EndpointOptions,
  requestTo,
  type ResponseBody,
} from "./endpoints/endpoint.ts";
import { ClientError, invalidResponse, messageOf, parseJson } from "./errors.ts";
import type { ClientOptions, Filters, Method, RequestOptions } from "./options.ts";
import { requireRelease } from "./require-release.ts";
import type { ClientErrorReason } from "./types/reasons.ts";

const TIMEOUT_MS = 60_000;

/**
 * Stops Node from deriving a TLS server name from the host, which costs a tenth of a short
 * command's run time.
 */
const WITHOUT_SERVER_NAME = { servername: "" };

/** A response whose body arrives in chunks. Its connection closes when the reader stops. */
export interface StreamedResponse {
  readonly response: IncomingMessage;
  readonly chunks: AsyncIterable<Buffer>;
  /** Starts the deadline of the request again. Returns a cancel function. */
  readonly startDeadline: () => () => void;
}

/**
 * An HTTP client for one node. All methods reject with a ClientError, or with the reason of the
 * signal.
 */
export class Connection {
  readonly clock: Clock;
  /** The default timeout of a request. */
  readonly timeoutMs: number;
  readonly #options: ClientOptions;
  /** The node's location, for error messages. */
  readonly #at: string;
  #agent: Agent | undefined;
  /** One controller per pending request. Its abort reason becomes the call's error. */
  readonly #open = new Set<AbortController>();

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#at = "socketPath" in options ? ` at ${options.socketPath}` : "";
    this.clock = options.clock ?? systemClock;
    this.timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
  }

  /** Resolves to the JSON of the response, or to `undefined` if it has no body. */
  async request(method: Method, path: string, options: RequestOptions = {}): Promise<unknown> {
    const text = await this.#execute(method, path, options, ({ chunks }) => readText(chunks));
    return text === "" ? undefined : parseJson(text);
  }

  /** Calls one of Waggle's own endpoints. For a streamed response, use `open` with `requestTo`. */
  async call<E extends Endpoint & { readonly response?: "json" }>(
    endpoint: E,
    options: EndpointOptions<E>,
  ): Promise<ResponseBody<E>> {
    const args = requestTo(endpoint, options);
    const response = endpoint.response === "json" ? this.json(...args) : this.send(...args);
    return (await response) as ResponseBody<E>;
  }

  /** Sends a request whose response must be JSON. */
  async json<T>(method: Method, path: string, options?: RequestOptions): Promise<T> {
    const json = await this.request(method, path, options);
    if (json === undefined || json === null) throw invalidResponse("it is empty");
    return json as T;
  }

  /** Sends a request and discards the response body. */
  async send(method: Method, path: string, options?: RequestOptions): Promise<void> {
    await this.request(method, path, options);
  }

  /** Resolves when the response begins. After an upgrade, `response.socket` takes input. */
  open(method: Method, path: string, options: RequestOptions = {}): Promise<StreamedResponse> {
    return this.#execute(method, path, options, (streamed) => streamed);
  }

  async *stream(method: Method, path: string, options?: RequestOptions): AsyncGenerator<Buffer> {
    yield* (await this.open(method, path, options)).chunks;
  }

  /**
   * Like `stream`, but the timeout applies to each chunk. Use it for responses that never pause.
   */
  async *download(
    method: Method,
    path: string,
    options?: RequestOptions,
    onResponse?: (response: StreamedResponse["response"]) => void,
  ): AsyncGenerator<Buffer> {
    const { response, chunks, startDeadline } = await this.open(method, path, options);
    onResponse?.(response);
    let cancel = startDeadline();
    try {
      for await (const chunk of chunks) {
        cancel();
        yield chunk;
        cancel = startDeadline();
      }
    } finally {
      cancel();
    }
  }

  close(): void {
    const error = new ClientError(
      "interrupted",
      "the client was closed before the answer was complete",
    );
    for (const call of this.#open) call.abort(error);
    this.#agent?.destroy();
  }

  /**
   * Sends a request and passes the response to `read`. The timeout covers both, and starts again
   * with each chunk of an upload.
   */
  async #execute<T>(
    method: Method,
    path: string,
    options: RequestOptions,
    read: (streamed: StreamedResponse) => T | Promise<T>,
  ): Promise<T> {
    const { signal, timeoutMs = this.timeoutMs } = options;
    signal?.throwIfAborted();
    const call = new AbortController();
    const abort = (): void => call.abort(signal?.reason);
    const release = (): void => {
      this.#open.delete(call);
      signal?.removeEventListener("abort", abort);
    };
    this.#open.add(call);
    signal?.addEventListener("abort", abort);
    const outcome = method === "GET" ? "" : " It may still carry out the request.";
    const late = `the node${this.#at} did not answer within ${timeoutMs / 1_000} s.${outcome}`;
    const startDeadline = (): (() => void) =>
      this.clock.setTimer(timeoutMs, () => call.abort(new ClientError("timeout", late)));
    let cancel: (() => void) | undefined = startDeadline();
    async function* restartingDeadline(
      content: AsyncIterable<Uint8Array>,
    ): AsyncGenerator<Uint8Array> {
      for await (const chunk of content) {
        cancel?.();
        cancel &&= startDeadline();
        yield chunk;
      }
    }
    const content = options.content && restartingDeadline(options.content);
    const failure = (cause: unknown): unknown =>
      call.signal.aborted ? call.signal.reason : this.#errorOf(cause, outcome);
    try {
      const target = withQuery(path, options);
      const { response, body } = await this.#send(
        method,
        target,
        { ...options, content },
        call.signal,
      );
      body.once("close", release);
      try {
        requireRelease(method, path, response.headers);
      } catch (error) {
        body.destroy();
        throw error;
      }
      const chunks = readChunks(body, failure);
      const { statusCode: status = 0 } = response;
      if (status >= 400) throw parseErrorResponse(response, await readText(chunks));
      return await read({ response, chunks, startDeadline });
    } catch (error) {
      release();
      throw failure(error);
    } finally {
      cancel();
      cancel = undefined;
    }
  }

  async #send(
    method: Method,
    path: string,
    options: RequestOptions,
    signal: AbortSignal,
  ): Promise<{ response: IncomingMessage; body: Readable }> {
    const { body } = options;
    const content = options.content && (await whenReadable(options.content, signal));
    const json = body === undefined ? undefined : JSON.stringify(body);
    const headers = {
      ...(json !== undefined && { "content-type": "application/json" }),
      ...options.headers,
    };
    const sent = request({ ...this.#route(), ...WITHOUT_SERVER_NAME, method, path, headers });
    try {
      return await new Promise((resolve, reject: (error: unknown) => void) => {
        const endWith = (stream: { destroy(error: Error): unknown }): void =>
          signal.addEventListener("abort", () => stream.destroy(new Error("aborted")));
        endWith(sent);
        // A request that has no connection yet does not emit an error.
        signal.addEventListener("abort", reject);
        sent.on("error", reject);
        sent.on("response", (response) => resolve({ response, body: response }));
        sent.on("upgrade", (response, socket, head) => {
          socket.on("error", reject).unshift(head);
          endWith(socket);
          if (options.input !== undefined) upload(Readable.from(options.input), socket);
          resolve({ response, body: socket });
        });
        if (content === undefined) sent.end(json);
        else upload(content, sent);
      });
    } catch (error) {
      if (signal.aborted || content !== undefined || !canRetry(sent, error)) throw error;
      return this.#send(method, path, options, signal);
    }
  }

  #route(): object {
    const options = this.#options;
    if ("socketPath" in options) {
      this.#agent ??= new Agent({ keepAlive: true });
      return { agent: this.#agent, socketPath: options.socketPath };
    }
    const createConnection = (
      _: unknown,
      done: (error: Error | null, stream?: Duplex) => void,
    ): void => {
      new Promise<Duplex>((resolve) => resolve(options.connect())).then(
        (stream) => done(null, options.keepAlive === true ? asSocket(stream) : stream),
        (cause: unknown) => done(this.#unreachable(cause)),
      );
    };
    if (options.keepAlive !== true) return { createConnection };
    this.#agent ??= Object.assign(new Agent({ keepAlive: true }), { createConnection });
    return { agent: this.#agent };
  }

  #unreachable(cause: unknown): ClientError {
    const message = `no node answers${this.#at} (${messageOf(cause)}). Nothing changed.`;
    return new ClientError("unreachable", message, { cause });
  }

  #errorOf(cause: unknown, outcome: string): ClientError {
    if (cause instanceof ClientError) return cause;
    // Such as a line end in a header, or a body that cannot be JSON.
    if (cause instanceof TypeError) {
      const message = `the request is invalid (${cause.message}). Nothing changed.`;
      return new ClientError("refused", message, { cause });
    }
    if ((cause as NodeJS.ErrnoException).syscall === "connect") return this.#unreachable(cause);
    const message = `the connection to the node${this.#at} ended before the answer was complete (${messageOf(cause)}).${outcome}`;
    return new ClientError("interrupted", message, { cause });
  }
}

/** Adds the socket methods that an HTTP agent calls. */
function asSocket(stream: Duplex): Duplex {
  for (const name of ["setKeepAlive", "setTimeout", "ref", "unref"]) {
    if (!(name in stream)) Reflect.set(stream, name, () => stream);
  }
  return stream;
}

/** The path of an object. */
export function pathOf(collection: string, name: string): string {
  return `${collection}/${encodeURIComponent(name)}`;
}

export function encodeFilters(filters: Filters | undefined): string | undefined {
  const lists = Object.entries(filters ?? {}).map(([key, values]) => [key, [values].flat()]);
  return filters && JSON.stringify(Object.fromEntries(lists));
}

function withQuery(path: string, { query = {} }: RequestOptions): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined);
  const parameters = given.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return given.length === 0
    ? path
    : `${path}${path.includes("?") ? "&" : "?"}${parameters.join("&")}`;
}

/**
 * Waits for the first bytes of an upload. The headers are sent with them, and a node closes a new
 * connection that stays without headers.
 */
async function whenReadable(
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<Readable> {
  // If the call is aborted first, nothing else listens for a late error of `content`.
  const source = Readable.from(content).on("error", () => undefined);
  try {
    await once(source, "readable", { signal });
    return source;
  } catch (error) {
    source.destroy();
    throw error;
  }
}

function upload(source: Readable, sent: Writable): void {
  if (source.errored !== null) sent.destroy(source.errored);
  source.on("error", (error) => sent.destroy(error));
  source.pipe(sent).on("close", () => source.destroy());
}

/**
 * Whether the node had closed a reused connection, and the request either did not arrive or changes
 * nothing.
 */
function canRetry({ reusedSocket, method }: ClientRequest, error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return reusedSocket && (code === "EPIPE" || (code === "ECONNRESET" && method === "GET"));
}

async function* readChunks(
  body: Readable,
  failure: (cause: unknown) => unknown,
): AsyncGenerator<Buffer> {
  try {
    yield* body as AsyncIterable<Buffer>;
  } catch (error) {
    throw failure(error);
  }
}

async function readText(chunks: AsyncIterable<Buffer>): Promise<string> {
  const all: Buffer[] = [];
  for await (const chunk of chunks) all.push(chunk);
  return Buffer.concat(all).toString();
}

function parseErrorResponse(
  { statusCode: status = 0, headers }: IncomingMessage,
  body: string,
): ClientError {
  let message = body.trim() || "the node gave no reason";
  try {
    const json = JSON.parse(body) as { readonly message?: unknown };
    if (typeof json.message === "string") message = json.message;
  } catch {
    // Some errors are plain text.
  }
  const sentReason = headers["waggle-reason"] as ClientErrorReason | undefined;
  const reason = sentReason ?? inferDockerReason(message);
  const code = reason === "out-of-sequence" ? "conflict" : "refused";
  return new ClientError(code, message, { status, reason });
}
