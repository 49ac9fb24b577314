import { once } from "node:events";
import { type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import { connect, Socket } from "node:net";
import { addAbortSignal, Duplex, type Readable } from "node:stream";
import { ReadableStream, TransformStream } from "node:stream/web";
import type { TaskConnection } from "@waggle/swarm-state";
import { LOOPBACK } from "../base/addresses.ts";
import type { HostNetworkPort } from "../base/platform.ts";
import { readExcerpt } from "./page-excerpt.ts";

/**
 * The relay passes on more than Node.js accepts by default, such as the bare line feeds of CGI
 * scripts. The connection carries one response, so none can be smuggled.
 */
const LENIENT = { insecureHTTPParser: true, maxHeaderSize: 64 * 1_024 };

export const httpProbe: NonNullable<HostNetworkPort["askTask"]> = async (to, options) => {
  const { isH2c, signal } = options;
  const { host, protocol, pathname, search } = new URL(options.url);
  const path = pathname + search;
  const http2 = isH2c ? await import("node:http2") : undefined;
  const resultOf = async (status: number, head: IncomingHttpHeaders, body: Readable) => ({
    status,
    location: head.location,
    cookies: head["set-cookie"],
    excerpt: status >= 500 ? await readExcerpt(addAbortSignal(signal, body), head) : undefined,
  });
  // Errors of the socket also reach the request, unless it has its response.
  const socket = ("send" in to ? streamOf(to) : connect(to)).on("error", ignore);
  try {
    if (socket instanceof Socket) await once(socket, "connect", { signal });
    const createConnection = () => socket;
    const headers = {
      accept: "*/*",
      "user-agent": "waggle-check",
      "x-forwarded-for": socket instanceof Socket ? socket.localAddress : LOOPBACK,
      "x-forwarded-host": host,
      "x-forwarded-proto": protocol.slice(0, -1),
      ...options.headers,
    };
    if (http2 === undefined) {
      const sent = request({ createConnection, path, headers: { host, ...headers }, ...LENIENT });
      sent.on("error", ignore).end();
      const [answer] = (await once(sent, "response", { signal })) as [IncomingMessage];
      return await resultOf(answer.statusCode ?? 0, answer.headers, answer);
    }
    const session = http2.connect(`http://${host}`, { createConnection }).on("error", ignore);
    const stream = session.request({ ":path": path, ":authority": host, ...headers });
    const reset = Object.assign(new Error("the stream was closed"), { code: "ECONNRESET" });
    // A stream can close without a response, and without an error.
    stream.on("error", ignore).on("close", () => stream.emit("error", reset));
    const [head] = (await once(stream, "response", { signal })) as [IncomingHttpHeaders];
    return await resultOf(Number(head[":status"]), head, stream);
  } finally {
    socket.destroy();
  }
};

function streamOf(connection: TaskConnection): Duplex {
  const { readable: input, writable } = new TransformStream<Uint8Array, Uint8Array>();
  // A lost connection also fails the output, after the data that have arrived.
  connection.send(input).catch(ignore);
  return Duplex.fromWeb({ readable: ReadableStream.from(connection.output), writable });
}

function ignore(): undefined {
  return undefined;
}
