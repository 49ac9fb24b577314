import { once } from "node:events";
import { type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import { connect } from "node:net";
import { addAbortSignal, type Readable } from "node:stream";
import type { HostNetworkPort } from "../base/platform.ts";
import { readExcerpt } from "./page-excerpt.ts";

export const httpProbe: NonNullable<HostNetworkPort["askTask"]> = async (address, options) => {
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
  const socket = connect(address).on("error", ignore);
  try {
    await once(socket, "connect", { signal });
    const createConnection = () => socket;
    const headers = {
      accept: "*/*",
      "user-agent": "waggle-check",
      "x-forwarded-for": socket.localAddress,
      "x-forwarded-host": host,
      "x-forwarded-proto": protocol.slice(0, -1),
      ...options.headers,
    };
    if (http2 === undefined) {
      const sent = request({ createConnection, path, headers: { host, ...headers } });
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

function ignore(): undefined {
  return undefined;
}
