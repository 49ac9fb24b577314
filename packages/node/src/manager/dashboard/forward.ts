import { type IncomingMessage, request as send } from "node:http";
import { pipeline } from "node:stream/promises";
import { EngineApiError } from "@waggle/engine-api";
import { messageOf } from "../../base/errors.ts";
import { isAllowed } from "./allowlist.ts";
import type { AuthenticatedClient } from "./authenticator.ts";
import type { Exchange } from "./http.ts";

/**
 * Passes a request for `/api/PATH` to this node's Engine API, without the browser's headers.
 * @throws EngineApiError
 */
export async function forwardToEngineApi(
  { request, response, url }: Exchange,
  { api }: AuthenticatedClient,
): Promise<void> {
  const { method = "" } = request;
  const path = /^\/api(\/.*)$/.exec(url.pathname)?.[1] ?? "";
  if (!isAllowed(method, path)) {
    throw new EngineApiError(404, "the dashboard has no such page");
  }
  const sent = send({
    ...api,
    method,
    path: path + url.search,
    headers: method === "GET" ? {} : { "Content-Type": "application/json" },
  });
  response.once("close", () => sent.destroy());
  if (method === "GET") sent.end();
  else request.pipe(sent);
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    sent.on("response", resolve).on("error", (error) => {
      reject(new EngineApiError(503, `the API of this node does not answer: ${messageOf(error)}`));
    });
  });
  const { statusCode = 502, headers } = answer;
  const reason = headers["waggle-reason"];
  if (reason !== undefined) response.setHeader("Waggle-Reason", reason);
  response.writeHead(statusCode, { "Content-Type": headers["content-type"] ?? "text/plain" });
  response.flushHeaders();
  await pipeline(answer, response);
}
