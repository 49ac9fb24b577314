import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from "node:http";
import type { Duplex } from "node:stream";
import type { Caller } from "@waggle/swarm-state";
import { RequestLog } from "../control/audit.ts";
import { rejectProxyLoop } from "../engine/headers.ts";
import { EngineApiError, toApiError } from "../errors.ts";
import { API_VERSION, refuseOldVersion, splitVersion } from "../http/api-version.ts";
import type { Exchange, Reply } from "../http/exchange.ts";
import { sendError, sendReply } from "../http/send-reply.ts";
import { createTimeSlicer } from "../http/time-slicer.ts";
import { createUpgradeResponse } from "../http/upgrade-response.ts";
import { CONNECTIONS_CHECK_INTERVAL_MS, HEADERS_TIMEOUT_MS, URL_LENGTH_MAX } from "../limits.ts";
import type { EnginePorts, SystemInfo } from "../ports.ts";
import { limitConnections } from "./connections.ts";
import { serveHalfClosed } from "./half-close.ts";
import type { HandlerFinder } from "./router.ts";
import { runHandler } from "./run-handler.ts";

/**
 * Milliseconds for which requests are started and answered in one event-loop iteration. Others wait
 * for the next one.
 */
const REQUESTS_TURN_MS = 5;

/**
 * Time for which a client that has closed its side may get no data. Then its connection is closed.
 */
const HALF_CLOSED_IDLE_MS = 10_000;

/** Handlers for an HTTP server. */
export interface HttpListeners {
  readonly request: RequestListener;
  /** For requests that upgrade their connection to a byte stream. */
  readonly upgrade: UpgradeListener;
}

/** A listener for the event `upgrade` of an HTTP server. */
export type UpgradeListener = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

/**
 * Returns the user of a request, or `undefined` for an administrator. A thrown error becomes the
 * response.
 */
export type CallerResolver = (request: IncomingMessage) => Caller | undefined | Promise<Caller>;

/**
 * Serves the handlers with the headers, API versions and error responses that Docker's clients
 * expect.
 */
export function createListeners(
  ports: EnginePorts,
  findHandler: HandlerFinder,
): (callerOf: CallerResolver) => HttpListeners {
  const setCommonHeaders = createHeaderSetter(ports);
  const slicer = createTimeSlicer(REQUESTS_TURN_MS);
  const log = new RequestLog(ports);
  const serve = async (incoming: IncomingExchange, callerOf: CallerResolver): Promise<void> => {
    try {
      // Many requests can arrive together, so yield to the event loop if the time slice is used up.
      await slicer.pause();
      setCommonHeaders(incoming.response);
      const reply = await dispatchRequest(incoming, callerOf, findHandler, log);
      // Many results can also be ready together, because Raft commits writes in batches. Await only
      // if a pause is due: sending synchronously charges this reply to the time slice before the
      // next reply checks it.
      const pause = slicer.pause();
      if (pause !== undefined) await pause;
      await sendReply(incoming, reply);
    } catch (error) {
      sendError(incoming, toApiError(error));
    }
  };
  const lastResponses = new WeakMap<Duplex, ServerResponse>();
  return (callerOf) => ({
    request: (request, response) => {
      lastResponses.set(request.socket, response);
      void serve({ ports, request, response, upgrade: undefined }, callerOf);
    },
    upgrade: (request, socket, head) => {
      if (head.length > 0) socket.unshift(head);
      socket.on("error", () => void socket.destroy());
      const start = (): void => {
        if (!socket.writable) return;
        const response = createUpgradeResponse(request, socket);
        void serve({ ports, request, response, upgrade: socket }, callerOf);
      };
      // Over TLS, an upgrade request can arrive before Node.js has detached the socket from the
      // previous response. Wait for that response to close.
      const last = lastResponses.get(request.socket);
      if (last === undefined || last.closed) start();
      else last.once("close", start);
    },
  });
}

/** Creates a server with limits for slow clients and many connections. */
export function createBoundedServer({ request, upgrade }: HttpListeners): Server {
  const server = createServer(
    {
      headersTimeout: HEADERS_TIMEOUT_MS,
      connectionsCheckingInterval: CONNECTIONS_CHECK_INTERVAL_MS,
      // Forwarded requests may take any time. `limitRequestTime` limits the others.
      requestTimeout: 0,
      // A request that is sent just when a timeout closes its connection would fail.
      // `limitConnections` limits idle ones.
      keepAliveTimeout: 0,
      maxHeaderSize: URL_LENGTH_MAX * 2,
    },
    request,
  );
  server.on("upgrade", upgrade);
  limitConnections(server);
  serveHalfClosed(server, HALF_CLOSED_IDLE_MS);
  return server;
}

type IncomingExchange = Pick<Exchange, "ports" | "request" | "response" | "upgrade">;

async function dispatchRequest(
  incoming: IncomingExchange,
  callerOf: CallerResolver,
  findHandler: HandlerFinder,
  log: RequestLog,
): Promise<Reply> {
  const { ports, request } = incoming;
  rejectProxyLoop(request);
  const caller = await callerOf(request);
  const target = request.url ?? "/";
  if (target.length > URL_LENGTH_MAX) throw new EngineApiError(414, "the URL is too long");
  const [, path = "", search = ""] = /^([^?]*)\??(.*)/s.exec(target) ?? [];
  const cleaned = path.replaceAll(/\/{2,}/g, "/");
  if (cleaned !== path) {
    return { type: "redirect", location: search === "" ? cleaned : `${cleaned}?${search}` };
  }
  const { version, rest } = splitVersion(path);
  const tooOld = refuseOldVersion(version);
  if (tooOld !== undefined) return { type: "text", status: 400, text: `${tooOld}\n` };
  if (request.method === "OPTIONS") return { type: "empty", status: 200 };
  const found = findHandler(request.method ?? "GET", rest, ports);
  if (found === undefined) {
    throw new EngineApiError(404, "page not found", { reason: "unknown-route" });
  }
  const query = new URLSearchParams(search);
  return runHandler(found, { ...incoming, caller, params: found.params, query, version }, log);
}

/**
 * Returns a function that sets the common response headers. It caches the system information,
 * because reading that also counts the node's tasks.
 */
function createHeaderSetter(ports: EnginePorts): (response: ServerResponse) => void {
  let info: SystemInfo | undefined;
  return (response) => {
    const { version, osType } = (info ??= ports.system.info());
    response.setHeader("Api-Version", API_VERSION);
    response.setHeader("Docker-Experimental", "false");
    response.setHeader("Ostype", osType);
    response.setHeader("Server", `Waggle/${version} (${osType})`);
    // Tells Waggle's client that `version` need not be checked: it may be another program's.
    response.setHeader("Waggle-Api", "1");
  };
}
