// Network probes from the user's machine. Each has a timeout.
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls, TLSSocket } from "node:tls";
import { readExcerpt } from "@waggle/node/internal";
import { codeOf } from "../errors.ts";
import { REACH_RESPONSE_TIMEOUT_MS } from "../limits.ts";

/**
 * `deploy` and `doctor` wait this long for a connection to a published address. It allows for two
 * lost packets.
 */
const REACH_CONNECT_MS = 3_500;

/** The retry delays after a probe is refused. */
const REACH_RETRIES_MS: readonly number[] = [50, 150, 300, 500];

/**
 * The relay's health endpoint. The query keeps the relay from treating the client as a load
 * balancer.
 */
const HEALTH = "/.well-known/waggle/health?once";
const HEALTH_RESPONSE = /^(?:ok|draining|no routes)\n$/;
const HEALTH_RESPONSE_CHARS_MAX = 10;

/** Why a probe got no response. */
export interface ProbeFailure {
  /** `port`: there is no connection. `request`: there is one, but no response. */
  readonly step: "port" | "request";
  /** Such as `ECONNREFUSED` or `ETIMEDOUT`. */
  readonly code: string;
}

export interface RelayProbeResult {
  /** Whether the response came from Waggle's relay. */
  readonly isRelay: boolean;
  /** Why this machine does not accept the certificate, as a code of OpenSSL or Node. */
  readonly distrust: string | undefined;
}

export interface Page {
  readonly status: number;
  /** The target of a redirect. */
  readonly location: string | undefined;
  /** The start of the text of a server error. Otherwise empty. */
  readonly excerpt: string;
}

/**
 * Resolves to the addresses of a name, as other programs of this machine get them, or to the code
 * of the error.
 */
export function lookUpHost(name: string): Promise<string[] | string> {
  return Promise.race([
    lookup(name, { all: true }).then((all) => all.map(({ address }) => address), reasonOf),
    sleep(REACH_RESPONSE_TIMEOUT_MS, "ETIMEDOUT", { ref: false }),
  ]);
}

/** Opens a TCP connection, and closes it. */
export function probeTcpPort(host: string, port: number): Promise<ProbeFailure | undefined> {
  return retryProbe(() => withConnection(host, port, () => Promise.resolve(undefined)));
}

/** Requests the relay's health check, which reaches no task. */
export function probeRelay(address: string, url: URL): Promise<RelayProbeResult | ProbeFailure> {
  const probe = async (plain: Socket): Promise<RelayProbeResult> => {
    const { socket, response } = await get(plain, new URL(HEALTH, url));
    let start = "";
    for await (const text of response.setEncoding("utf8") as AsyncIterable<string>) {
      start += text;
      if (start.length > HEALTH_RESPONSE_CHARS_MAX) break;
    }
    const isDistrusted = socket instanceof TLSSocket && !socket.authorized;
    return {
      isRelay: HEALTH_RESPONSE.test(start),
      distrust: isDistrusted ? String(socket.authorizationError) : undefined,
    };
  };
  return retryProbe(() => withConnection(address, portOfUrl(url), probe));
}

/** Requests a page from the application at `address`, whatever the URL's name resolves to. */
export function requestPage(address: string, url: URL): Promise<Page | ProbeFailure> {
  const probe = async (plain: Socket): Promise<Page> => {
    const { response } = await get(plain, url);
    const { statusCode: status = 0, headers } = response;
    return {
      status,
      location: status >= 300 && status < 400 ? headers.location : undefined,
      excerpt: status >= 500 ? await readExcerpt(response, headers) : "",
    };
  };
  return retryProbe(() => withConnection(address, portOfUrl(url), probe));
}

async function get(
  plain: Socket,
  url: URL,
): Promise<{ socket: Socket; response: IncomingMessage }> {
  const servername = /^[\d.]+$|:/.test(url.hostname) ? "" : url.hostname;
  // The certificate is verified afterwards, and the request has no secret.
  const tls = { socket: plain, servername, rejectUnauthorized: false };
  const socket = url.protocol === "https:" ? connectTls(tls).on("error", () => undefined) : plain;
  const signal = AbortSignal.timeout(REACH_RESPONSE_TIMEOUT_MS);
  // On a socket that was connected before, a write during the handshake can close the connection.
  if (socket !== plain) await once(socket, "secureConnect", { signal });
  const sent = request({
    createConnection: () => socket,
    path: url.pathname + url.search,
    headers: { host: url.host, accept: "*/*", "user-agent": "waggle-check" },
    // Browsers accept the bare line feeds of CGI scripts too.
    insecureHTTPParser: true,
    signal,
  });
  // Errors after the response's head also end its body.
  sent.on("error", () => undefined).end();
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return { socket, response };
}

export function portOfUrl({ port, protocol }: URL): number {
  return Number(port) || (protocol === "https:" ? 443 : 80);
}

export function isFailure(result: object | undefined): result is ProbeFailure {
  return result !== undefined && "step" in result;
}

async function withConnection<T>(
  host: string,
  port: number,
  use: (socket: Socket) => Promise<T>,
): Promise<T | ProbeFailure> {
  const socket = connect({ host, port }).on("error", () => undefined);
  let step: ProbeFailure["step"] = "port";
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(REACH_CONNECT_MS) });
    step = "request";
    return await use(socket);
  } catch (error) {
    return { step, code: reasonOf(error) };
  } finally {
    socket.destroy();
  }
}

/**
 * Retries a probe. A task that has just started may not listen yet, and a node may not have its
 * route yet.
 */
async function retryProbe<T extends object | undefined>(probe: () => Promise<T>): Promise<T> {
  const isTransient = ({ step, code }: ProbeFailure): boolean =>
    step === "port" ? code === "ECONNREFUSED" : code !== "ETIMEDOUT";
  for (const waitMs of REACH_RETRIES_MS) {
    const result = await probe();
    if (!isFailure(result) || !isTransient(result)) return result;
    await sleep(waitMs);
  }
  return probe();
}

function reasonOf(error: unknown): string {
  const code = codeOf(error);
  return code === "ABORT_ERR" ? "ETIMEDOUT" : code;
}
