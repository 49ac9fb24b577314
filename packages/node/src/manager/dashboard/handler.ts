import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { extname } from "node:path";
import type { Endpoint, ResponseBody } from "@waggle/client/internal/endpoints";
import { EngineApiError, isEngineApiError } from "@waggle/engine-api";
import { visibleView } from "@waggle/swarm-manager/internal";
import { hasEnded, type SwarmStore, type Task } from "@waggle/swarm-state";
import { messageOf } from "../../base/errors.ts";
import { pageEndpoints } from "./endpoints.ts";
import type { Authenticator, AuthenticatedClient } from "./authenticator.ts";
import { forwardToEngineApi } from "./forward.ts";
import { type Exchange, sendJson } from "./http.ts";
import { inBatches } from "./in-batches.ts";
import { HISTORY_TASKS_MAX, HISTORY_VERSIONS_MAX, LIVE_STREAMS_MAX } from "./limits.ts";
import { LiveStream } from "./live-stream.ts";
import type { HandlerOptions } from "./options.ts";
import type { History, TaskRow } from "./protocol.ts";
import { readRisks } from "./risks.ts";
import { taskRow } from "./rows.ts";
import { readRevisions, readStorage } from "./stacks.ts";
import { Terminals } from "./terminals.ts";
import { type Viewer, visibleDetails, visibleTask } from "./visible-rows.ts";

/** The page's static files, by URL path. */
type PageFiles = ReadonlyMap<string, { readonly type: string; readonly content: Uint8Array }>;

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};

/** Indexes the page's files in memory, so that a request never selects a file on disk. */
function pageFilesOf(contents: ReadonlyMap<string, Uint8Array>): PageFiles {
  return new Map(
    Array.from(contents, ([name, content]) => [
      name === "index.html" ? "/" : `/${name}`,
      { type: TYPES[extname(name)] ?? "application/octet-stream", content },
    ]),
  );
}

/** The ended tasks of a service, and the versions of its task spec that stored tasks have. */
async function readHistory(store: Pick<SwarmStore, "view">, serviceId: string): Promise<History> {
  let ended: Task[] = [];
  const versions = new Map<number, Task>();
  for await (const tasks of inBatches((after) => store.view().tasksOfService(serviceId, after))) {
    ended = [...ended, ...tasks.filter(hasEnded)]
      .sort((a, b) => b.status.appliedAtMs - a.status.appliedAtMs)
      .slice(0, HISTORY_TASKS_MAX);
    for (const task of tasks) {
      // The newest task of a version is deleted last.
      const newestMs = versions.get(task.specVersion)?.createdAtMs ?? -Infinity;
      if (task.createdAtMs > newestMs) versions.set(task.specVersion, task);
    }
  }
  const newest = [...versions.values()].sort((a, b) => b.specVersion - a.specVersion);
  return {
    ended: ended.map(taskRow),
    versions: newest.slice(0, HISTORY_VERSIONS_MAX).map(taskRow),
  };
}

/**
 * Creates the request handler. Static files and `/proof` need no token, because they reveal nothing
 * about the swarm.
 */
export async function createHandler(options: HandlerOptions): Promise<RequestListener> {
  const handler = new Handler(options, pageFilesOf(await options.loadPage()));
  return (request, response) => {
    handler.handleRequest(request, response).catch((error: unknown) => {
      const status = isEngineApiError(error) ? error.status : 500;
      if (response.headersSent) response.destroy();
      else sendJson(response, status, { message: messageOf(error) });
    });
  };
}

class Handler {
  readonly #options: HandlerOptions;
  readonly #files: PageFiles;
  readonly #authenticator: Authenticator;
  readonly #terminals = new Terminals();
  #liveStreams = 0;

  constructor(options: HandlerOptions, files: PageFiles) {
    this.#options = options;
    this.#files = files;
    this.#authenticator = options.createAuthenticator();
  }

  async handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#authenticator.receive({ request, response });
    if (request.url?.startsWith("/") !== true) throw new EngineApiError(400, "the path is invalid");
    const url = new URL(`http://dashboard${request.url}`);
    const isGet = request.method === "GET";
    const file = isGet ? this.#files.get(url.pathname) : undefined;
    if (file !== undefined) {
      response.writeHead(200, { "Content-Type": file.type }).end(file.content);
    } else if (isGet && url.pathname === pageEndpoints.getProof.path) {
      this.#authenticator.prove({ request, response, url });
    } else {
      const client = await this.#authenticator.admit({ request, response, url });
      if (response.destroyed) return;
      this.#options.onAuthorized?.(request.socket);
      if (isGet && url.pathname === pageEndpoints.streamState.path) {
        await this.#streamLive(response, client);
      } else if (isGet && url.pathname === pageEndpoints.getRisks.path) {
        sendJson(response, 200, await readRisks(this.#storeOf(client), client.caller));
      } else await this.#route({ request, response, url }, client);
    }
  }

  /** The state that the client sees. Endpoints read no other. */
  #storeOf({ caller }: AuthenticatedClient): Pick<SwarmStore, "view"> {
    return { view: () => visibleView(this.#options.manager.store.view(), caller) };
  }

  async #route({ request, response, url }: Exchange, client: AuthenticatedClient): Promise<void> {
    const store = this.#storeOf(client);
    const viewer = (): Viewer => ({ caller: client.caller, view: store.view() });
    const [, name = "", id = "", last = ""] = /^\/(\w+)\/(\w+)(\/input)?$/.exec(url.pathname) ?? [];
    const endpoint = Object.values<Endpoint>(pageEndpoints).find(
      ({ method, path }) => method === request.method && path === `/${name}/:id${last}`,
    );
    const respond = <E extends Endpoint>(_endpoint: E, body: ResponseBody<E> & object): void =>
      sendJson(response, 200, body);
    switch (endpoint) {
      case pageEndpoints.getTaskHistory: {
        const { ended, versions } = await readHistory(store, id);
        const visible = (rows: readonly TaskRow[]) => rows.map((row) => visibleTask(row, viewer()));
        respond(pageEndpoints.getTaskHistory, {
          ended: visible(ended),
          versions: visible(versions),
        });
        break;
      }
      case pageEndpoints.listRevisions: {
        const all = await readRevisions(store, id);
        const visible = all.map((row) => visibleDetails(row, id, viewer()));
        respond(pageEndpoints.listRevisions, visible);
        break;
      }
      case pageEndpoints.getStorage:
        respond(pageEndpoints.getStorage, await readStorage(store, id));
        break;
      case pageEndpoints.startTerminal:
        await this.#terminals.start(id, response, client);
        break;
      case pageEndpoints.writeTerminal:
        await this.#terminals.write(id, request, client);
        respond(pageEndpoints.writeTerminal, {});
        break;
      default:
        await forwardToEngineApi({ request, response, url }, client);
    }
  }

  async #streamLive(
    response: ServerResponse,
    { token, caller, revoked }: AuthenticatedClient,
  ): Promise<void> {
    if (this.#liveStreams >= LIVE_STREAMS_MAX) {
      throw new EngineApiError(
        503,
        `this manager already serves ${LIVE_STREAMS_MAX} pages. Close one`,
      );
    }
    const { manager, nodeId, port } = this.#options;
    this.#liveStreams += 1;
    try {
      const server = { nodeId, port };
      await new LiveStream(response, { manager, server, token, caller, revoked }).run();
    } finally {
      this.#liveStreams -= 1;
    }
  }
}
