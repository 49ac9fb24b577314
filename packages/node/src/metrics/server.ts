import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { endpoints } from "@waggle/client/internal/endpoints";
import { formatAddress } from "@waggle/transport";
import { messageOf, NodeError } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";
import type { MetricFamily, MetricSample } from "../base/metrics-registry.ts";
import { resolveListenAddress } from "../peer/network/address-option.ts";
import { thisHost } from "../system/this-host.ts";
import { METRICS_CONNECTIONS_MAX } from "./limits.ts";

/** Time for a client of the metrics port to send its request. */
const METRICS_REQUEST_TIMEOUT_MS = 5_000;
/** Time after which a connection is closed if its client reads nothing. */
const METRICS_IDLE_TIMEOUT_MS = 30_000;
/** How long metrics are written before yielding to the event loop. */
const METRICS_SLICE_MS = 5;

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/**
 * Prometheus' text format, in pieces. Yields to the event loop after each: a swarm can have many
 * thousand services.
 */
async function* writeMetrics(families: Iterable<MetricFamily>): AsyncGenerator<string> {
  let piece = "";
  let endsAtMs = performance.now() + METRICS_SLICE_MS;
  for (const line of linesOf(families)) {
    piece += line;
    if (performance.now() < endsAtMs) continue;
    yield piece;
    await nextTurn();
    piece = "";
    endsAtMs = performance.now() + METRICS_SLICE_MS;
  }
  yield piece;
}

function* linesOf(families: Iterable<MetricFamily>): Generator<string> {
  for (const family of families) {
    // Dashboards for any program expect the standard names of `process_…`.
    const name = family.name.startsWith("process_") ? family.name : `waggle_${family.name}`;
    yield `# HELP ${name} ${family.help}\n# TYPE ${name} ${family.type}\n`;
    for (const sample of family.samples()) yield lineOf(name, sample);
  }
}

function lineOf(name: string, { suffix = "", labels = {}, value }: MetricSample): string {
  const pairs = Object.entries(labels).map(
    ([label, text]) => `${label}="${escapeLabelValue(text)}"`,
  );
  return `${name}${suffix}${pairs.length === 0 ? "" : `{${pairs.join(",")}}`} ${value}\n`;
}

function escapeLabelValue(text: string): string {
  return text.replaceAll(/["\\\n]/g, (found) => (found === "\n" ? String.raw`\n` : `\\${found}`));
}

const DEFAULT_PORT = 9377;

export interface MetricsServerOptions {
  /** As typed by the user. */
  readonly address: string;
  readonly families: () => Promise<Iterable<MetricFamily>>;
  readonly logger: Logger;
}

export interface MetricsServer {
  /** With the port that the system chose for port 0. */
  readonly url: string;
  close(): void;
}

/**
 * Serves `GET /metrics` and nothing else.
 * @throws NodeError `invalid-argument` if it cannot listen.
 */
export async function serveMetrics(options: MetricsServerOptions): Promise<MetricsServer> {
  const { families, logger } = options;
  const address = await resolveListenAddress(
    options.address,
    thisHost,
    "--metrics-addr",
    DEFAULT_PORT,
  );
  const handleRequest = async (
    { url = "", method }: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> => {
    response.setHeader("Content-Type", CONTENT_TYPE);
    if (url.split("?")[0] !== endpoints.getMetrics.path) {
      response.writeHead(404).end("The metrics are at /metrics.\n");
    } else if (method !== "GET" && method !== "HEAD") {
      response.writeHead(405, { Allow: "GET, HEAD" }).end();
    } else await pipeline(writeMetrics(await families()), response);
  };
  const timeouts = {
    requestTimeout: METRICS_REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: METRICS_REQUEST_TIMEOUT_MS,
  };
  const server = createServer(timeouts, (request, response) => {
    handleRequest(request, response).catch((error: unknown) => {
      logger.debug("metrics not sent", { error: messageOf(error) });
      response.destroy();
    });
  });
  server.maxConnections = METRICS_CONNECTIONS_MAX;
  server.timeout = METRICS_IDLE_TIMEOUT_MS;
  try {
    await once(server.listen(address.port, address.host), "listening");
  } catch (cause) {
    throw new NodeError(
      "invalid-argument",
      `cannot serve metrics at ${formatAddress(address)} (${messageOf(cause)}). Choose another --metrics-addr`,
      { cause },
    );
  }
  // A failed `accept` affects only that client.
  server.on("error", () => undefined);
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://${formatAddress({ host: address.host, port })}${endpoints.getMetrics.path}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
