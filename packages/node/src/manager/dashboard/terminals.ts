import { type IncomingMessage, request as send, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import { EngineApiError } from "@waggle/engine-api";
import type { AuthenticatedClient } from "./authenticator.ts";

/**
 * Connects browser tabs to exec sessions in tasks. The Engine API uses one connection for both
 * directions, which a browser cannot do. So one response carries the output, and further requests
 * carry the input.
 */
export class Terminals {
  /**
   * Open terminals by exec id. Each occupies a browser connection, so the connection limit bounds
   * this map.
   */
  readonly #open = new Map<
    string,
    { readonly terminal: Duplex; readonly user: string | undefined }
  >();

  /**
   * Starts an exec and sends its output. When the page closes the response, the terminal is hung
   * up.
   */
  async start(
    execId: string,
    response: ServerResponse,
    { api, caller }: AuthenticatedClient,
  ): Promise<void> {
    const sent = send({
      ...api,
      method: "POST",
      path: `/exec/${execId}/start`,
      headers: { "Content-Type": "application/json", Connection: "Upgrade", Upgrade: "tcp" },
    });
    response.once("close", () => sent.destroy());
    const answer = await new Promise<{ refusal: IncomingMessage } | { terminal: Duplex }>(
      (resolve, reject) => {
        sent.on("error", reject).on("response", (refusal) => resolve({ refusal }));
        sent.on("upgrade", (_answer, terminal, head) => {
          if (head.length > 0) terminal.unshift(head);
          resolve({ terminal });
        });
        sent.end(JSON.stringify({ Tty: true }));
      },
    );
    if ("refusal" in answer) {
      response.writeHead(answer.refusal.statusCode ?? 502, { "Content-Type": "application/json" });
      await pipeline(answer.refusal, response);
      return;
    }
    this.#open.set(execId, { terminal: answer.terminal, user: caller?.name });
    try {
      response.writeHead(200, { "Content-Type": "application/octet-stream" }).flushHeaders();
      await pipeline(answer.terminal, response);
    } finally {
      this.#open.delete(execId);
      answer.terminal.destroy();
    }
  }

  /**
   * Passes the body of the request to the command, if the same user has started it.
   * @throws EngineApiError
   */
  async write(
    execId: string,
    request: IncomingMessage,
    { caller }: AuthenticatedClient,
  ): Promise<void> {
    const { terminal, user } = this.#open.get(execId) ?? {};
    if (terminal === undefined || user !== caller?.name) {
      throw new EngineApiError(404, "this terminal is closed");
    }
    for await (const chunk of request) {
      await new Promise((resolve) => terminal.write(chunk, resolve));
    }
  }
}
