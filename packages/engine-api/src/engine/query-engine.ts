import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import { ENGINE_ANSWER_BYTES_MAX, ENGINE_TIMEOUT_MS } from "../limits.ts";
import type { EnginePorts } from "../ports.ts";
import { requestHeaders } from "./headers.ts";
import { awaitResponse, requestEngine } from "./request-engine.ts";

/** A request without a body. The whole response is buffered. */
export interface EngineQuery {
  /** Default: `GET`. */
  readonly method?: string;
  readonly path: string;
  /** Default: those of our own requests. */
  readonly headers?: OutgoingHttpHeaders;
  /** Default: `ENGINE_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
}

export interface EngineResponse {
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/**
 * Sends a request to the node's Docker Engine, where the response is optional. Returns `undefined`
 * if the node has no Engine, or if the request fails.
 */
export async function queryEngine(
  ports: Pick<EnginePorts, "engine">,
  { method = "GET", path, headers = requestHeaders(), timeoutMs = ENGINE_TIMEOUT_MS }: EngineQuery,
): Promise<EngineResponse | undefined> {
  const engine = ports.engine?.();
  if (engine === undefined) return undefined;
  let timer: NodeJS.Timeout | undefined;
  try {
    const sent = requestEngine(engine, { method, path, headers });
    timer = setTimeout(() => sent.destroy(new Error("no answer in time")), timeoutMs);
    const answer = await awaitResponse(sent.end());
    const text = await readResponseText(answer.setEncoding("utf8"));
    return (answer.statusCode ?? 500) < 300 ? { headers: answer.headers, text } : undefined;
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** Like {@link queryEngine}, for a `GET` that is answered with JSON. */
export async function queryEngineJson<T>(
  ports: Pick<EnginePorts, "engine">,
  path: string,
): Promise<T | undefined> {
  const answer = await queryEngine(ports, { path });
  return answer && (JSON.parse(answer.text) as T);
}

/** @throws if the response is too large. */
export async function readResponseText(parts: AsyncIterable<string>): Promise<string> {
  let all = "";
  let bytes = 0;
  for await (const part of parts) {
    bytes += Buffer.byteLength(part);
    if (bytes > ENGINE_ANSWER_BYTES_MAX) throw new Error("the answer is too large");
    all += part;
  }
  return all;
}
