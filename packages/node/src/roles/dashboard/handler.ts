import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Proof } from "./protocol.ts";
import { messageOf } from "../../base/errors.ts";
import type { DashboardOptions } from "./dashboard.ts";
import { forwardToEngineApi } from "./forward.ts";
import { readHistory } from "./history.ts";
import {
  allowLoopbackOrigin,
  assertLoopbackHost,
  assertSameOrigin,
  type Exchange,
  Refusal,
  sendJson,
  setSafetyHeaders,
} from "./http.ts";
import { LIVE_STREAMS_MAX } from "./limits.ts";
import { streamLive } from "./live-stream.ts";
import { type PageFiles, pageFilesOf } from "./page-files.ts";
import { readRevisions, readStorage } from "./stacks.ts";
import { Terminals } from "./terminals.ts";
import { isSameToken, proofOf, tokenOf } from "./token.ts";

export interface HandlerOptions extends DashboardOptions {
  readonly port: number;
  readonly onAuthorized: (socket: Socket) => void;
}

/** Answers browsers. The files of the page and the proof need no token, because they say nothing about the swarm. */
export async function createHandler(options: HandlerOptions): Promise<RequestListener> {
  const handler = new Handler(options, pageFilesOf(await options.loadPage()));
  return (request, response) => {
    handler.answer(request, response).catch((error: unknown) => {
      const status = error instanceof Refusal ? error.status : 500;
      if (response.headersSent) response.destroy();
      else sendJson(response, status, { message: messageOf(error) });
    });
  };
}

class Handler {
  readonly #options: HandlerOptions;
  readonly #files: PageFiles;
  /** Open responses with the token of their request. They are closed when the token changes. */
  readonly #responses = new Map<ServerResponse, string>();
  readonly #terminals: Terminals;
  #liveStreams = 0;

  constructor(options: HandlerOptions, files: PageFiles) {
    this.#options = options;
    this.#files = files;
    this.#terminals = new Terminals(options.socketPath);
    const { store } = options.manager;
    store.subscribe(({ changes, restored }) => {
      if (!restored && !changes.some(({ object }) => object.kind === "cluster")) return;
      const token = tokenOf(store.view());
      for (const [response, used] of this.#responses) if (used !== token) response.destroy();
    });
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    setSafetyHeaders(response);
    assertLoopbackHost(request);
    if (request.url?.startsWith("/") !== true) throw new Refusal(400, "the path is invalid");
    const url = new URL(`http://dashboard${request.url}`);
    const isGet = request.method === "GET";
    const file = isGet ? this.#files.get(url.pathname) : undefined;
    if (file !== undefined) {
      response.writeHead(200, { "Content-Type": file.type }).end(file.content);
    } else if (isGet && url.pathname === "/proof") {
      this.#prove({ request, response, url });
    } else {
      await this.#answerWithToken({ request, response, url }, this.#authorize(request));
    }
  }

  async #answerWithToken(exchange: Exchange, token: string): Promise<void> {
    const { request, response, url } = exchange;
    if (request.method === "GET" && url.pathname === "/live") {
      await this.#streamLive(response, token);
      return;
    }
    this.#responses.set(response, token);
    await this.#route(exchange).finally(() => this.#responses.delete(response));
  }

  async #route({ request, response, url }: Exchange): Promise<void> {
    const { manager, socketPath } = this.#options;
    const [, name = "", id = "", last = ""] = /^\/(\w+)\/(\w+)(\/input)?$/.exec(url.pathname) ?? [];
    switch (`${request.method ?? ""} /${name}/ID${last}`) {
      case "GET /history/ID":
        sendJson(response, 200, await readHistory(manager.store, id));
        break;
      case "GET /revisions/ID":
        sendJson(response, 200, await readRevisions(manager.store, id));
        break;
      case "GET /storage/ID":
        sendJson(response, 200, await readStorage(manager.store, id));
        break;
      case "POST /terminal/ID":
        await this.#terminals.start(id, response);
        break;
      case "POST /terminal/ID/input":
        await this.#terminals.write(id, request);
        sendJson(response, 200, {});
        break;
      default:
        await forwardToEngineApi({ request, response, url }, socketPath);
    }
  }

  /** Returns the token. @throws Refusal */
  #authorize(request: IncomingMessage): string {
    assertSameOrigin(request);
    const token = this.#token();
    if (!isSameToken(request.headers.authorization ?? "", `Bearer ${token}`)) {
      throw new Refusal(
        401,
        "the token is missing or outdated. `swarm-node dashboard` prints a link with the token",
      );
    }
    this.#options.onAuthorized(request.socket);
    return token;
  }

  #token(): string {
    const token = tokenOf(this.#options.manager.store.view());
    if (token === undefined) throw new Refusal(503, "this manager has no state yet");
    return token;
  }

  #prove({ request, response, url }: Exchange): void {
    allowLoopbackOrigin(request, response);
    const answer: Proof = {
      proof: proofOf(this.#token(), url.searchParams.get("nonce") ?? "", this.#options),
      hasLeader: this.#options.manager.leaderId() !== undefined,
    };
    sendJson(response, 200, answer);
  }

  async #streamLive(response: ServerResponse, token: string): Promise<void> {
    if (this.#liveStreams >= LIVE_STREAMS_MAX) {
      throw new Refusal(503, `this manager already serves ${LIVE_STREAMS_MAX} pages. Close one`);
    }
    const { manager, nodeId, port } = this.#options;
    this.#liveStreams += 1;
    try {
      await streamLive(response, { manager, server: { nodeId, port }, token });
    } finally {
      this.#liveStreams -= 1;
    }
  }
}
