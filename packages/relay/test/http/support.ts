import { once } from "node:events";
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type RequestListener,
} from "node:http";
import * as http2 from "node:http2";
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from "node:net";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { gunzipSync } from "node:zlib";
import { onTestFinished } from "vitest";
import { Forwarder } from "../../src/server/forwarder.ts";
import type { Address, HostCertificate, Listener, RelayChange, Route } from "../../src/index.ts";
import { credentialsOf, HOST, markedCommand, serve, target } from "../support.ts";

export const SHOP: Route = { id: "shop", host: "shop.test", pool: "web" };
export const PLAIN: Route = { ...SHOP, tls: false };

export const LISTENERS: readonly Listener[] = (["http", "https"] as const).map((id) => ({
  id,
  serves: id,
  protocol: "tcp",
  host: HOST,
  port: 0,
  pool: "",
}));

export function certificateOf(id: string, commonName = id): HostCertificate {
  const { certificate, key } = credentialsOf(commonName);
  return { id, chain: certificate, key };
}

export interface Ports {
  readonly http: number;
  readonly https: number;
}

export interface Proxy extends Ports {
  readonly forwarder: Forwarder;
  readonly apply: (change: RelayChange) => void;
}

/**
 * What one process of a relay does, in this process. The pool `web` has the addresses, and
 * `shop.test` a certificate.
 */
export async function openProxy(routes: readonly Route[], ...addresses: Address[]): Promise<Proxy> {
  const forwarder = new Forwarder(markedCommand("passwords"));
  forwarder.apply({
    listeners: { put: LISTENERS },
    routes: { put: routes },
    certificates: { put: [certificateOf("shop.test")] },
    targets: { put: addresses.map((address, at) => target(`t${at}`, address)) },
  });
  const open = async (id: string): Promise<number> => {
    const server = createTcpServer();
    const { port } = await listen(server);
    forwarder.serveTcp(id, server);
    return port;
  };
  onTestFinished(() => forwarder.retire());
  const apply = (change: RelayChange): void => forwarder.apply(change);
  return { http: await open("http"), https: await open("https"), forwarder, apply };
}

async function listen(server: ReturnType<typeof createTcpServer>): Promise<Address> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => sockets.add(socket));
  await once(server.listen(0, HOST), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { host: HOST, port: (server.address() as AddressInfo).port };
}

/** An HTTP/1.1 server until the end of the test. It also echoes the bytes of WebSockets. */
export function serveHttp(handle: RequestListener): Promise<Address> {
  const server = createServer(handle).on("upgrade", ({ url }, socket: Socket, early: Buffer) => {
    socket.on("error", () => undefined);
    if (url === "/refused") socket.end("HTTP/1.1 403 No\r\nContent-Length: 2\r\n\r\nno");
    else {
      socket.write(
        "HTTP/1.1 101 Yes\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nX-Key: k\r\n\r\n",
      );
      socket.unshift(early);
      socket.pipe(socket);
    }
  });
  return listen(server);
}

type StreamEvent = [http2.ServerHttp2Stream, IncomingHttpHeaders, flags: number, raw: string[]];

export function serveH2c(
  handle: (stream: http2.ServerHttp2Stream, headers: IncomingHttpHeaders, raw: string[]) => void,
  options: http2.ServerOptions = {},
): Promise<Address> {
  const take = (...[stream, headers, , raw]: StreamEvent): void => {
    stream.on("error", () => undefined);
    handle(stream, headers, raw);
  };
  return listen(http2.createServer(options).on("stream", take));
}

/** A server that answers with its name. */
export function saying(name: string): Promise<Address> {
  return serveHttp((incoming, response) => incoming.resume().on("end", () => response.end(name)));
}

/** A server that answers with what it has received, as JSON. */
export function mirror(): Promise<Address> {
  return serveHttp((incoming, response) => {
    const { method, url, headers } = incoming;
    textOf(incoming).then(
      (body) => response.end(JSON.stringify({ method, url, headers, body })),
      () => undefined,
    );
  });
}

/** A server that answers the first bytes of each connection with this text, and closes it. */
export function replying(text: string): Promise<Address> {
  return serve((socket) => socket.once("data", () => socket.end(text, "latin1")));
}

export interface Asked {
  readonly host?: string;
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  readonly body?: string | Buffer;
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly trailers: object;
}

export const VERSIONS = ["HTTP/1.1", "HTTP/2"] as const;

/** The body of a reply, as a client shows it. */
export function decoded({ headers, body }: Reply): string {
  const bytes = Buffer.from(body, "latin1");
  return String(headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes);
}

/** One request over a new connection. `plain` is HTTP/1.1 without TLS. */
export async function ask(
  ports: Ports,
  version: (typeof VERSIONS)[number] | "plain",
  asked: Asked = {},
): Promise<Reply> {
  const { host = "shop.test", method = "GET", path = "/", headers, body } = asked;
  if (version === "HTTP/2") return askOn(await openSession(ports, host), asked);
  const socket = version === "plain" ? connect(ports.http, HOST) : await dialTls(ports, host);
  const outgoing = request({
    method,
    path,
    headers: { host, ...headers },
    createConnection: () => socket,
  });
  const [answer] = (await once(outgoing.end(body), "response")) as [IncomingMessage];
  const text = await textOf(answer);
  return {
    status: answer.statusCode!,
    headers: answer.headers,
    body: text,
    trailers: answer.trailers,
  };
}

export async function askOn(session: http2.ClientHttp2Session, asked: Asked = {}): Promise<Reply> {
  const { host = "shop.test", method = "GET", path = "/", body } = asked;
  const sent = { ":authority": host, ":method": method, ":path": path, ...asked.headers };
  const stream = session.request(sent, { endStream: body === undefined });
  let trailers = {};
  stream.on("trailers", (fields: object) => (trailers = fields));
  if (body !== undefined) stream.end(body);
  const [headers] = (await once(stream, "response")) as [IncomingHttpHeaders];
  const text = await textOf(stream);
  if (stream.rstCode) throw new Error("the stream was reset");
  return { status: Number(headers[":status"]), headers, body: text, trailers };
}

export async function dialTls(
  { https }: Ports,
  servername: string,
  protocol = "http/1.1",
): Promise<TLSSocket> {
  const options = { servername, ALPNProtocols: [protocol], rejectUnauthorized: false };
  const socket = connectTls(https, HOST, options);
  onTestFinished(() => void socket.destroy());
  await once(socket, "secureConnect");
  return socket.on("error", () => undefined);
}

export async function openSession(
  ports: Ports,
  host = "shop.test",
): Promise<http2.ClientHttp2Session> {
  const socket = await dialTls(ports, host, "h2");
  const session = http2.connect(`https://${host}`, { createConnection: () => socket });
  onTestFinished(() => session.destroy());
  return session.on("error", () => undefined);
}

export const UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\n";

export async function openWebSocket(ports: Ports, host = "shop.test"): Promise<TLSSocket> {
  const socket = await dialTls(ports, host);
  socket.write(`GET / HTTP/1.1\r\nHost: ${host}\r\n${UPGRADE}\r\n`);
  const head = String((await once(socket, "data"))[0]);
  if (!head.startsWith("HTTP/1.1 101 ")) throw new Error(head);
  return socket;
}

/** Resolves with all that arrives until the connection closes. */
export function restOf(socket: Socket): Promise<string> {
  let text = "";
  socket.on("data", (chunk: Buffer) => (text += chunk.toString("latin1")));
  socket.on("end", () => socket.destroy()).resume();
  return new Promise((resolve) => socket.on("close", () => resolve(text)));
}

export async function textOf(stream: AsyncIterable<unknown>): Promise<string> {
  let text = "";
  for await (const chunk of stream) text += (chunk as Buffer).toString("latin1");
  return text;
}

/** A promise, and the function that resolves it. */
export function signal<T = void>(): readonly [Promise<T>, (value: T) => void] {
  let resolve!: (value: T) => void;
  return [new Promise<T>((done) => (resolve = done)), (value) => resolve(value)];
}
