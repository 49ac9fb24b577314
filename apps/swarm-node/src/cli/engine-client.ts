import { Agent, type ClientRequest, type IncomingMessage, request } from "node:http";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import * as z from "zod";
import { codeOf, messageOf } from "../errors.ts";
import { describeNoAnswer } from "./no-answer.ts";

/**
 * `refused`: the node answered with an error. `unreachable`: it did not answer. They have different exit codes for
 * scripts.
 */
export class EngineClientError extends Error {
  override readonly name = "EngineClientError";
  readonly code: "refused" | "unreachable";
  readonly status: number;

  constructor(
    code: "refused" | "unreachable",
    message: string,
    options: { status?: number; cause?: unknown },
  ) {
    super(message, { cause: options.cause });
    this.code = code;
    this.status = options.status ?? 0;
  }
}

/** The Engine API of a node, on its Unix socket. All methods throw {@link EngineClientError}. */
export interface EngineClient {
  get<T>(path: string, schema: z.ZodType<T>): Promise<T>;
  post<T>(path: string, body: unknown, schema: z.ZodType<T>): Promise<T>;
  delete(path: string): Promise<void>;
  /** Returns the body in chunks as they arrive, until the server or `signal` ends it. With `body`, the method is POST. */
  stream(path: string, signal: AbortSignal, body?: unknown): AsyncIterable<Uint8Array>;
  /** Posts bytes instead of JSON. */
  upload<T>(path: string, upload: Upload, schema: z.ZodType<T>): Promise<T>;
  close(): Promise<void>;
}

interface Upload {
  readonly content: Readable;
  readonly headers: Readonly<Record<string, string>>;
}

interface Sent {
  readonly body?: unknown;
  readonly upload?: Upload;
  readonly signal?: AbortSignal;
}

const errorBody = z.object({ message: z.string() });

export function createEngineClient(socketPath: string): EngineClient {
  return new HttpEngineClient(socketPath);
}

type Method = "GET" | "POST" | "DELETE";

/** Time until the first byte of a response. */
const ANSWER_TIMEOUT_MS = 60_000;

/** Otherwise Node derives a name for TLS from the host, which takes a tenth of the time of a short command. */
const WITHOUT_SERVER_NAME = { servername: "" };

class HttpEngineClient implements EngineClient {
  readonly #socketPath: string;
  readonly #connections = new Agent({ keepAlive: true });

  constructor(socketPath: string) {
    this.#socketPath = socketPath;
  }

  async get<T>(path: string, schema: z.ZodType<T>): Promise<T> {
    return parseAnswer(schema, await this.#json("GET", path));
  }

  async post<T>(path: string, body: unknown, schema: z.ZodType<T>): Promise<T> {
    return parseAnswer(schema, await this.#json("POST", path, { body }));
  }

  async upload<T>(path: string, upload: Upload, schema: z.ZodType<T>): Promise<T> {
    return parseAnswer(schema, await this.#json("POST", path, { upload }));
  }

  async delete(path: string): Promise<void> {
    await this.#json("DELETE", path);
  }

  async *stream(path: string, signal: AbortSignal, body?: unknown): AsyncIterable<Uint8Array> {
    try {
      const answer = await this.#request(body === undefined ? "GET" : "POST", path, {
        body,
        signal,
      });
      for await (const chunk of answer) yield chunk as Uint8Array;
    } catch (error) {
      if (!signal.aborted) throw this.#interrupted(error);
    }
  }

  close(): Promise<void> {
    this.#connections.destroy();
    return Promise.resolve();
  }

  #interrupted(cause: unknown): EngineClientError {
    if (cause instanceof EngineClientError) return cause;
    return new EngineClientError(
      "unreachable",
      `the node at ${this.#socketPath} closed the connection before its answer was complete (${messageOf(cause)})`,
      { cause },
    );
  }

  async #json(method: Method, path: string, sent: Sent = {}): Promise<unknown> {
    const answer = await this.#request(method, path, sent);
    const content = await text(answer).catch((cause: unknown) => {
      throw this.#interrupted(cause);
    });
    try {
      return content === "" ? undefined : (JSON.parse(content) as unknown);
    } catch (cause) {
      throw invalidAnswer(cause);
    }
  }

  /** Resolves when the headers of a successful response have arrived. */
  async #request(method: Method, path: string, sent: Sent): Promise<IncomingMessage> {
    const answer = await this.#send(method, path, sent).catch((cause: unknown) => {
      throw new EngineClientError("unreachable", describeNoAnswer(this.#socketPath, cause), {
        cause,
      });
    });
    const { statusCode: status = 0 } = answer;
    if (status < 400) return answer;
    throw new EngineClientError("refused", errorMessage(await text(answer)), { status });
  }

  #send(method: Method, path: string, content: Sent): Promise<IncomingMessage> {
    const { body, upload, signal } = content;
    return new Promise((resolve, reject) => {
      const sent = request({
        agent: this.#connections,
        ...WITHOUT_SERVER_NAME,
        socketPath: this.#socketPath,
        method,
        path,
        headers: body === undefined ? upload?.headers : { "content-type": "application/json" },
        ...(signal === undefined ? {} : { signal }),
      });
      const timeout = setTimeout(
        () => sent.destroy(new Error(`no answer within ${ANSWER_TIMEOUT_MS / 1000} s`)),
        ANSWER_TIMEOUT_MS,
      );
      let isAnswered = false;
      sent.on("close", () => clearTimeout(timeout));
      sent.on("response", (answer) => {
        isAnswered = true;
        clearTimeout(timeout);
        resolve(answer);
      });
      sent.on("error", (error) => {
        if (isAnswered || upload !== undefined || !canRepeat(sent, error)) reject(error);
        else resolve(this.#send(method, path, content));
      });
      if (upload === undefined) sent.end(body === undefined ? undefined : JSON.stringify(body));
      else upload.content.on("error", (error) => sent.destroy(error)).pipe(sent);
    });
  }
}

/** Whether the node had closed a reused connection, and the request either did not arrive or changes nothing. */
function canRepeat({ reusedSocket, method }: ClientRequest, error: Error): boolean {
  const code = codeOf(error);
  return reusedSocket && (code === "EPIPE" || (code === "ECONNRESET" && method === "GET"));
}

function parseAnswer<T>(schema: z.ZodType<T>, body: unknown): T {
  const parsed = schema.safeParse(body);
  if (!parsed.success) throw invalidAnswer(parsed.error);
  return parsed.data;
}

function invalidAnswer(cause: unknown): EngineClientError {
  return new EngineClientError(
    "refused",
    `the node sent an invalid answer: ${messageOf(cause)}. Do the node and this command have the same version?`,
    { cause },
  );
}

function errorMessage(body: string): string {
  try {
    return errorBody.parse(JSON.parse(body)).message;
  } catch {
    return body.trim() || "the node gave no reason";
  }
}
