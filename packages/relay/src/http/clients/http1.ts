import { createServer, IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { HEAD_BYTES_MAX, PIPELINED_BYTES_MAX, STREAMS_MAX } from "../../limits.ts";
import { withNoStore } from "../caching.ts";
import { type LocalResponse, REFUSALS } from "../local-responses.ts";
import { carriesHttp, type Fields, toHttp1 } from "../fields.ts";
import type { Client } from "./client.ts";
import { Exchange, type ResponseHead } from "./exchange.ts";
import { bytesOf, type RawRequest } from "./request.ts";

/**
 * Returns a function that reads HTTP/1.1 from a client, and passes on its requests one after the
 * other.
 */
export function createHttp1(
  handle: (exchange: Exchange, request: RawRequest) => void,
): (client: Client) => void {
  const clients = new WeakMap<object, Client>();
  const take = (request: Incoming, response: ServerResponse): void => {
    const client = clients.get(request.socket);
    if (client === undefined || isFull(client)) {
      request.socket.destroy();
      return;
    }
    const { method = "", url: target = "", rawHeaders, httpVersion: version } = request;
    const exchange = new Http1Exchange(client, response, request.upgradeTo);
    const start = (): void =>
      handle(exchange, { method, target, rawHeaders, version, isOpen: false });
    // The response to a pipelined request gets the socket after the one before it.
    if (response.socket === null) response.once("socket", () => process.nextTick(start));
    else start();
  };
  // This server does not listen, and needs no timeouts: `Client` enforces them.
  const server = createServer({
    IncomingMessage: Incoming,
    maxHeaderSize: HEAD_BYTES_MAX,
    insecureHTTPParser: false,
    keepAliveTimeout: 0,
  });
  server.maxHeadersCount = 0;
  server.on("request", take).on("checkContinue", take);
  // Node has stopped reading the socket. Its further bytes reach the target only after status 101.
  server.on("upgrade", (request: Incoming, socket: Socket, early: Buffer) => {
    // The response to an earlier request still has the socket.
    if ((clients.get(socket)?.exchanges.size ?? 0) > Number(request.hasBody)) {
      socket.destroy();
      return;
    }
    socket.allowHalfOpen = true;
    socket.unshift(early);
    // Without this, a socket that Node has paused for a large body would never read again.
    socket.push(Buffer.alloc(0));
    if (request.hasBody) return;
    const response = new ServerResponse(request);
    try {
      response.assignSocket(socket);
    } catch {
      socket.destroy();
      return;
    }
    response.on("finish", () => socket.destroySoon());
    take(request, response);
  });
  server.on("clientError", (error: ParserError, socket: Socket) => {
    const exchanges = [...(clients.get(socket)?.exchanges ?? [])];
    if (socket.writable && exchanges.every(({ state }) => state === "waiting")) {
      const { status, text } = refusalOf(error);
      const length = String(text.length);
      const fields: Fields = [
        ["Connection", "close"],
        ["Content-Length", length],
      ];
      socket.write(toHttp1(status, withNoStore(fields)) + text);
    }
    socket.destroy();
  });
  return (client) => {
    clients.set(client.socket, client);
    server.emit("connection", client.socket);
  };
}

/**
 * Whether the connection has reached its pipelining limit. A pipelined request uses memory before
 * any other limit counts it.
 */
function isFull({ exchanges }: Client): boolean {
  let bytes = 0;
  for (const { headBytes = 0 } of exchanges) bytes += headBytes;
  return exchanges.size >= STREAMS_MAX || bytes > PIPELINED_BYTES_MAX;
}

interface ParserError extends NodeJS.ErrnoException {
  readonly rawPacket?: Buffer;
}

function refusalOf({ code, rawPacket }: ParserError): LocalResponse {
  if (code === "HPE_HEADER_OVERFLOW") return REFUSALS.largeHead;
  if (code === "HPE_INVALID_URL") return REFUSALS.badTarget;
  // Node's parser knows a fixed list of methods.
  const hasMethod = /^[\w-]+ \//.test(rawPacket?.toString("latin1", 0, 64) ?? "");
  return code === "HPE_INVALID_METHOD" && hasMethod ? REFUSALS.unknownMethod : REFUSALS.badSyntax;
}

/**
 * Tells Node which requests are upgrades. One with a body is an ordinary request until Node has
 * read that body.
 */
class Incoming extends IncomingMessage {
  declare private asksForUpgrade: boolean;

  get upgradeTo(): string | undefined {
    const protocols = this.asksForUpgrade ? this.headers.upgrade : undefined;
    return protocols === undefined || carriesHttp(protocols) ? undefined : protocols;
  }

  get hasBody(): boolean {
    const { "content-length": length = "0", "transfer-encoding": coding } = this.headers;
    return Number(length) !== 0 || coding !== undefined;
  }

  get upgrade(): boolean {
    if (this.method === "CONNECT") return true;
    return this.upgradeTo !== undefined && (this.complete || !this.hasBody);
  }

  set upgrade(value: boolean) {
    this.asksForUpgrade = value;
  }
}

class Http1Exchange extends Exchange {
  override readonly body: IncomingMessage;
  override readonly upgradeTo: string | undefined;
  override readonly isCloseDelimited: boolean;
  readonly #response: ServerResponse;

  constructor(client: Client, response: ServerResponse, upgradeTo: string | undefined) {
    super(client);
    this.body = response.req;
    this.upgradeTo = upgradeTo;
    this.isCloseDelimited = this.body.httpVersion !== "1.1";
    this.#response = response;
    if (upgradeTo !== undefined) {
      response.shouldKeepAlive = false;
      // Node does not watch the socket of an upgrade.
      client.socket.on("end", () => this.state === "waiting" && this.abort());
      client.socket.on("drain", () => this.drained());
    }
    response.on("drain", () => this.drained());
    response.on("finish", () => {
      if (this.isComplete) this.close();
      else this.body.on("end", () => this.close());
    });
  }

  get headBytes(): number {
    return (this.body.url?.length ?? 0) + bytesOf(this.body.rawHeaders);
  }

  override get isComplete(): boolean {
    return this.body.complete;
  }

  protected override get isSent(): boolean {
    return this.#response.writableFinished;
  }

  override sendInterim(status: number, fields: Fields): void {
    if (status === 100) this.#response.writeContinue();
    else if (this.body.httpVersion !== "1.0") {
      this.client.socket.write(toHttp1(status, fields), "latin1");
    }
  }

  override flush(): void {
    this.#response.flushHeaders();
  }

  override abort(): void {
    if (this.isCloseDelimited && !this.isSent) this.client.reset();
    else this.client.socket.destroy();
    this.close();
  }

  protected override sendHead({ status, fields, length }: ResponseHead): void {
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
    // Invalid bytes in the same read would close the connection before a refusal or an early
    // response has left.
    if (this.observer === undefined || !this.isComplete) {
      this.#response.end();
      return;
    }
    // Batch the responses of one event-loop iteration, which uses less CPU.
    this.client.socket.cork();
    setImmediate(() => {
      this.#response.end();
      this.client.socket.uncork();
    });
  }
}
