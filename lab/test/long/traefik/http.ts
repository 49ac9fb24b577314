// The applications behind both proxies, and the client in front of them.
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";
import type { Request } from "./projects.ts";

export const ADDRESS = process.env["TEST_HOST"] ?? "127.0.0.1";

export type Ports = Readonly<Record<Request["scheme"], number>>;
export type Headers = Readonly<Record<string, unknown>>;

export interface Answer {
  /** 0 if the proxy has no certificate for the host name. */
  readonly status: number;
  readonly headers: Headers;
  /** What an application has received. */
  readonly seen?: { readonly service: string; readonly target: string; readonly headers: Headers };
}

export interface Client {
  readonly ask: (request: Request) => Promise<Answer>;
  readonly close: () => void;
}

/** These describe one connection or one moment. */
const TRANSFER = /^(?:connection|keep-alive|transfer-encoding|content-length|date|x-seen)$/;

/** Listens until the test ends. */
export async function serve(listener: http.RequestListener): Promise<http.Server> {
  const server = http.createServer({ keepAliveTimeout: 0 }, listener);
  await once(server.listen(0, ADDRESS), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return server;
}

export function portOf(server: http.Server): number {
  return (server.address() as AddressInfo).port;
}

/** Starts an application that reports each request in a header. Its page is worth compressing. */
export async function serveApplication(service: string): Promise<number> {
  const server = await serve((request, response) => {
    const seen = { service, target: request.url, headers: withoutTransfer(request.headers) };
    response.setHeader("x-seen", JSON.stringify(seen)).setHeader("server", "application");
    response.setHeader("content-type", "text/html");
    request.resume().on("end", () => response.end("page ".repeat(400)));
  });
  return portOf(server);
}

export function createClient(ports: Ports): Client {
  const agents = {
    http: new http.Agent({ keepAlive: true }),
    https: new https.Agent({ keepAlive: true, rejectUnauthorized: false }),
  };
  const ask = async (request: Request): Promise<Answer> => {
    const { scheme, host, user } = request;
    const outgoing = (scheme === "http" ? http : https).request({
      agent: agents[scheme],
      host: ADDRESS,
      port: ports[scheme],
      localAddress: request.client,
      servername: nameOf(host),
      method: request.method,
      path: request.target,
      auth: user && `${user}:${user}`,
      headers: { host, ...request.headers },
    });
    outgoing.end(Buffer.alloc(request.bodyBytes));
    try {
      const [response] = (await once(outgoing, "response")) as [http.IncomingMessage];
      await once(response.resume(), "end");
      const seen = response.headers["x-seen"];
      return {
        status: response.statusCode ?? 0,
        headers: withoutTransfer(response.headers),
        ...(typeof seen === "string" && { seen: JSON.parse(seen) as NonNullable<Answer["seen"]> }),
      };
    } catch (error) {
      if (!/before secure TLS|alert/.test(String(error))) throw error;
      return { status: 0, headers: {} };
    }
  };
  return { ask, close: () => Object.values(agents).forEach((agent) => agent.destroy()) };
}

/** A host name without its port and final dot, in lower case. */
export function nameOf(host: string): string {
  return host.toLowerCase().replace(/\.?(?::\d+)?$/, "");
}

function withoutTransfer(headers: Headers): Headers {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !TRANSFER.test(name)));
}
