import { createServer, IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { HEAD_BYTES_MAX, STREAMS_MAX } from "../../limits.ts";
import type { Fields } from "../fields.ts";
import type { Client } from "./client.ts";
import { Exchange, type Head } from "./exchange.ts";
import type { RawRequest } from "./request.ts";

/** Returns a function that reads HTTP/1.1 from a client, and passes on its requests one after the other. */
export function createHttp1(
  handle: (exchange: Exchange, request: RawRequest) => void,
): (client: Client) => void {
  const clients = new WeakMap<object, Client>();
  const take = (request: IncomingMessage, response: ServerResponse, isUpgrade = false): void => {
    const client = clients.get(request.socket);
    if (client === undefined || client.exchanges.size >= STREAMS_MAX) {
      request.socket.destroy();
      return;
    }
    const { method = "", url: target = "", rawHeaders, httpVersion: version } = request;
    const exchange = new Http1Exchange(client, response, isUpgrade);
    const start = (): void =>
      handle(exchange, { method, target, rawHeaders, version, isOpen: false });
    // The answer to a pipelined request gets the socket after the one before it.
    if (response.socket === null) response.once("socket", () => process.nextTick(start));
    else start();
  };
  // This server does not listen, and `Client` has its deadlines.
  const server = createServer({
    IncomingMessage: Incoming,
    maxHeaderSize: HEAD_BYTES_MAX,
    insecureHTTPParser: false,
    keepAliveTimeout: 0,
  });
  server.maxHeadersCount = 0;
  server.on("request", take).on("checkContinue", take);
  server.on("upgrade", (request: IncomingMessage, socket: Socket, early: Buffer) => {
    const response = new ServerResponse(request);
    try {
      response.assignSocket(socket);
    } catch {
      // The answer to an earlier request still has the socket.
      socket.destroy();
      return;
    }
    socket.allowHalfOpen = true;
    socket.unshift(early);
    socket.on("drain", () => response.emit("drain"));
    response.shouldKeepAlive = false;
    response.on("finish", () => socket.destroySoon());
    take(request, response, true);
  });
  return (client) => {
    clients.set(client.socket, client);
    server.emit("connection", client.socket);
  };
}

/** Makes only WebSockets count as upgrades. Other requests with `upgrade`, such as `h2c`, are ordinary ones. */
class Incoming extends IncomingMessage {
  declare private asksForUpgrade: boolean;

  get upgrade(): boolean {
    if (!this.asksForUpgrade) return false;
    const { upgrade, "content-length": length = "0", "transfer-encoding": coding } = this.headers;
    const isEmptyGet = this.method === "GET" && length === "0" && coding === undefined;
    return this.method === "CONNECT" || (isEmptyGet && upgrade?.toLowerCase() === "websocket");
  }

  set upgrade(value: boolean) {
    this.asksForUpgrade = value;
  }
}

class Http1Exchange extends Exchange {
  override readonly body: IncomingMessage;
  override readonly isUpgrade: boolean;
  readonly #response: ServerResponse;

  constructor(client: Client, response: ServerResponse, isUpgrade: boolean) {
    super(client);
    this.body = response.req;
    this.isUpgrade = isUpgrade;
    this.#response = response;
    // Node does not close the socket of a client that asked for an upgrade and left.
    if (isUpgrade) client.socket.on("end", () => this.state === "waiting" && this.abort());
    response.on("drain", () => this.drained());
    response.on("finish", () => {
      if (this.isComplete) this.close();
      else this.body.on("end", () => this.close());
    });
  }

  override get isComplete(): boolean {
    return this.body.complete;
  }

  protected override get isSent(): boolean {
    return this.#response.writableFinished;
  }

  override sendContinue(): void {
    this.#response.writeContinue();
  }

  override flush(): void {
    this.#response.flushHeaders();
  }

  override abort(): void {
    this.client.socket.destroy();
    this.close();
  }

  protected override sendHead({ status, fields, length }: Head): void {
    if (this.client.isClosing) this.#response.shouldKeepAlive = false;
    // The length comes last: after it, Node changes the encoding of `content-disposition`.
    const all = length === undefined ? fields : [...fields, ["Content-Length", String(length)]];
    this.#response.writeHead(status, all);
  }

  protected override sendBody(chunk: Buffer): boolean {
    return this.#response.write(chunk);
  }

  protected override sendEnd(trailers: Fields | undefined): void {
    if (trailers !== undefined) this.#response.addTrailers(trailers);
    this.#response.end();
  }
}
