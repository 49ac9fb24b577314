import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { EngineApiError } from "../errors.ts";

/** Headers that apply to a single connection (hop-by-hop) and are not forwarded. */
const HOP_BY_HOP_HEADERS: ReadonlySet<string> = new Set([
  "connection",
  "expect",
  "keep-alive",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

const VIA = "1.1 waggle";

/**
 * Detects a loop: requests to an Engine carry a `via` header of this API.
 * @throws EngineApiError 508 if the request has that header, because the Engine's socket is this
 *   API's own.
 */
export function rejectProxyLoop({ headersDistinct }: IncomingMessage): void {
  if (headersDistinct["via"]?.includes(VIA) !== true) return;
  throw new EngineApiError(508, "the socket of the container engine is that of this node itself");
}

/** The headers of a forwarded request, or without `request` those of our own requests. */
export function requestHeaders(request?: IncomingMessage): OutgoingHttpHeaders {
  const given = request?.headersDistinct ?? {};
  const headers: OutgoingHttpHeaders = { via: [...(given["via"] ?? []), VIA] };
  for (const [name, values = []] of Object.entries(given)) {
    if (HOP_BY_HOP_HEADERS.has(name) || name === "via") continue;
    headers[name] = values.length === 1 ? values[0] : values;
  }
  return headers;
}

/**
 * The headers to forward to the client, in their original spelling. A name can occur more than
 * once.
 */
export function* responseHeaders({
  rawHeaders,
}: IncomingMessage): Generator<readonly [name: string, value: string]> {
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [name = "", value = ""] = rawHeaders.slice(at, at + 2);
    if (!HOP_BY_HOP_HEADERS.has(name.toLowerCase())) yield [name, value];
  }
}

/** Whether the request has a body, even an empty chunked one. */
export function hasBody({ headers }: IncomingMessage): boolean {
  return headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0;
}
