import type { ClientRequest, IncomingMessage, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import type { Exchange, Reply } from "../http/exchange.ts";
import type { LocalEngine } from "../ports.ts";
import { answerHeaders, hasBody, requestHeaders } from "./headers.ts";
import { answerOf, engineFailure, requestEngine } from "./request-engine.ts";

/** How a forwarded request and its response differ from the originals. */
export interface Changes {
  /** Pass it if the request's body was already read. */
  readonly body?: Uint8Array | undefined;
  readonly path?: string | undefined;
  /** Returns the body of the response. */
  readonly rewrite?: (answer: IncomingMessage) => AsyncIterable<string>;
}

/**
 * Forwards a request to the node's Docker Engine and streams the response back, with back-pressure.
 * @throws EngineApiError 503 if the Engine does not respond.
 */
export async function passOn(
  engine: LocalEngine,
  { request, response }: Pick<Exchange, "request" | "response">,
  { body, path = request.url, rewrite }: Changes = {},
): Promise<Reply> {
  const passed = requestEngine(engine, {
    method: request.method,
    path,
    headers: requestHeaders(request),
  });
  // If the client disconnects, end its request too, e.g. a stream of logs.
  response.on("close", () => passed.destroy());
  if (body === undefined && hasBody(request)) request.pipe(passed);
  else passed.end(body);
  return passBack(await requireAnswer(passed), response, rewrite);
}

/**
 * Forwards a request with another body, and by default with its own path. It is not cancelled if the client disconnects, so
 * the caller always learns when the Engine is done.
 * @throws EngineApiError 503 if the Engine does not respond.
 */
export function passOnChanged(
  engine: LocalEngine,
  { request }: Pick<Exchange, "request">,
  { body, path = request.url }: { readonly body: object; readonly path?: string | undefined },
): Promise<IncomingMessage> {
  const bytes = Buffer.from(JSON.stringify(body));
  const headers = {
    ...requestHeaders(request),
    "content-type": "application/json",
    "content-length": bytes.length,
  };
  return requireAnswer(requestEngine(engine, { method: request.method, path, headers }).end(bytes));
}

function requireAnswer(passed: ClientRequest): Promise<IncomingMessage> {
  return answerOf(passed).catch((error: unknown) => Promise.reject(engineFailure(error)));
}

/** Streams a response of the Engine to the client. If it breaks off, the client's connection is closed as well. */
export function passBack(
  answer: IncomingMessage,
  response: ServerResponse,
  rewrite?: Changes["rewrite"],
): Reply {
  for (const name of response.getHeaderNames()) response.removeHeader(name);
  // Node 20 loses all but the last value of a repeated header that is given to `writeHead`.
  for (const [name, value] of answerHeaders(answer))
    if (rewrite === undefined || name.toLowerCase() !== "content-length")
      response.appendHeader(name, value);
  response.writeHead(answer.statusCode ?? 502, answer.statusMessage);
  // Send the headers now: clients wait for them even if the stream has no data yet.
  response.flushHeaders();
  answer.on("error", () => response.destroy());
  if (rewrite === undefined) answer.pipe(response);
  else pipeline(rewrite(answer), response).catch(() => answer.destroy());
  return { type: "handled" };
}
