import type { IncomingMessage, ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type EngineApiError, isTemporary } from "../errors.ts";
import { escapeControlsInLines } from "../json/escape-controls.ts";
import { LIST_TURN_MS } from "../limits.ts";
import { limitRequestTime } from "./body.ts";
import type { Exchange, Reply } from "./exchange.ts";
import { createStreamWriter } from "./stream-writer.ts";

type ReplyContext = Pick<Exchange, "request" | "response">;

export async function sendReply({ request, response }: ReplyContext, reply: Reply): Promise<void> {
  switch (reply.type) {
    case "handled":
      return;
    case "empty":
      response.writeHead(reply.status, { "Content-Length": "0" }).end();
      return;
    case "redirect":
      response.writeHead(301, { Location: reply.location, "Content-Length": "0" }).end();
      return;
    case "text":
      response.statusCode = reply.status;
      response.setHeader("Content-Type", "text/plain; charset=utf-8");
      sendBody(request, response, reply.text);
      return;
    case "json":
      response.statusCode = reply.status;
      response.setHeader("Content-Type", "application/json");
      sendBody(request, response, `${JSON.stringify(reply.body)}\n`);
      return;
    case "list":
      response.setHeader("Content-Type", "application/json");
      await sendList({ request, response }, reply.items);
  }
}

/**
 * Sends a long list in parts. Other requests are served in between, and a slow client needs memory
 * for one part only.
 */
async function sendList(
  { request, response }: ReplyContext,
  items: Iterable<object>,
): Promise<void> {
  const writer = createStreamWriter(response);
  let text = "[";
  let separator = "";
  let sliceEndsAt = performance.now() + LIST_TURN_MS;
  for (const item of items) {
    text += separator + JSON.stringify(item);
    separator = ",";
    if (performance.now() < sliceEndsAt) continue;
    await writer.write(Buffer.from(text));
    if (response.destroyed) return;
    text = "";
    await nextTurn();
    sliceEndsAt = performance.now() + LIST_TURN_MS;
  }
  text += "]\n";
  if (response.headersSent) response.end(text);
  else sendBody(request, response, text);
}

function sendBody(request: IncomingMessage, response: ServerResponse, body: string): void {
  response.setHeader("Content-Length", Buffer.byteLength(body));
  response.end(request.method === "HEAD" ? undefined : body);
}

export function sendError({ request, response }: ReplyContext, error: EngineApiError): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  response.statusCode = error.status;
  if (isTemporary(error)) response.setHeader("Retry-After", "1");
  if (error.reason !== undefined) response.setHeader("Waggle-Reason", error.reason);
  // Without a charset: otherwise the docker command prints the raw JSON.
  response.setHeader("Content-Type", "application/json");
  const body = `${JSON.stringify({ message: escapeControlsInLines(error.message) })}\n`;
  if (request.complete) {
    sendBody(request, response, body);
    return;
  }
  // Read and discard the rest of the request, and end the response only then. If the connection
  // were closed while the client still writes, the client would get a broken pipe instead of the
  // error.
  limitRequestTime(request);
  response.setHeader("Content-Length", Buffer.byteLength(body));
  response.write(body);
  request.once("close", () => response.end()).resume();
}
