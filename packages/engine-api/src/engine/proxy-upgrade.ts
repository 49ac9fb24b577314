import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Exchange, Reply } from "../http/exchange.ts";
import { releaseConnection } from "../http/upgrade-response.ts";
import type { LocalEngine } from "../ports.ts";
import { requestHeaders } from "./headers.ts";
import { proxyResponse } from "./proxy.ts";
import { engineFailure, requestEngine } from "./request-engine.ts";

/**
 * Forwards a request that upgrades its connection to a byte stream (`attach`, `exec`, builds).
 * Connects both sides if the Engine accepts; otherwise forwards its response as usual.
 * @throws EngineApiError 503 if the Engine does not respond.
 */
export function proxyUpgrade(
  engine: LocalEngine,
  { request, response }: Pick<Exchange, "request" | "response">,
  client: Duplex,
): Promise<Reply> {
  const { method, url: path } = request;
  const headers = {
    ...requestHeaders(request),
    connection: "Upgrade",
    upgrade: request.headers.upgrade ?? "",
  };
  return new Promise((resolve, reject) => {
    const engineRequest = requestEngine(engine, { method, path, headers });
    const fail = (error: unknown): void => reject(engineFailure(error));
    const abandon = (): void => void engineRequest.destroy();
    client.once("close", abandon);
    engineRequest.on("error", fail);
    engineRequest.on("response", (engineResponse) =>
      resolve(proxyResponse(engineResponse, response)),
    );
    engineRequest.on("upgrade", (engineResponse, socket, head) => {
      client.off("close", abandon);
      releaseConnection(response, client);
      client.write(upgradeResponseHead(engineResponse));
      client.write(head);
      connect(client, socket);
      resolve({ type: "handled" });
    });
    pipeline(request.iterator({ destroyOnReturn: false }), engineRequest).catch(fail);
  });
}

/** The head of the Engine's response 101, unchanged. */
function upgradeResponseHead({ statusMessage = "", rawHeaders }: IncomingMessage): string {
  const lines = [`HTTP/1.1 101 ${statusMessage}`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    lines.push(`${rawHeaders[at] ?? ""}: ${rawHeaders[at + 1] ?? ""}`);
  }
  return `${lines.join("\r\n")}\r\n\r\n`;
}

/** Copies bytes in both directions until both have ended. Either direction can end first. */
function connect(client: Duplex, engine: Duplex): void {
  client.pipe(engine);
  engine.pipe(client);
  client.on("error", () => engine.destroy());
  client.on("close", () => engine.destroy());
  engine.on("error", () => client.destroy());
  // Discard what the client still sends, so that its connection can end.
  engine.on("close", () => client.resume());
}
