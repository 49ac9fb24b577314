import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import { findProgram } from "@waggle/test-hosts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { missingForRelay } from "./relay.ts";
import { startNginx } from "./relay/nginx.ts";
import {
  type Figures,
  LOADS,
  openVisitor,
  runLoad,
  usageOf,
  type Version,
  type Visitor,
} from "./routes/load.ts";
import {
  hostOf,
  installRelay,
  type Proxy,
  type ProxyOptions,
  startCaddy,
  startRelay,
  startTraefik,
  writeCertificates,
} from "./routes/proxies.ts";
import { site, writeSiteFiles } from "./web-load.ts";

const VERSIONS = ["HTTP/1.1", "HTTP/2"] as const;
const CONNECTIONS_PER_ROUTE = 10;
/** Addresses from which the idle connections come. */
const CLIENTS = 20;
/**
 * V8 needs about six seconds of load to compile each process of the relay. One long load would
 * leave the second process cold: it starts under load, and gets only new connections.
 */
const WARM_UP_LOADS = 5;

/** An English text of 11 KB that does not change. */
const TEXT = new URL("../../LICENSE", import.meta.url);

type Setup = Omit<ProxyOptions, "opened">;

export function missingForRoutes(): string | undefined {
  if (["caddy", "traefik", "h2load"].every((name) => findProgram(name) !== undefined)) {
    return missingForRelay();
  }
  return "it needs traefik from conda-forge, and: apt-get install caddy nghttp2-client";
}

/**
 * Compares the relay's HTTPS proxy with Caddy and Traefik. They take turns in front of the same web
 * server.
 */
export async function measureRoutes(options: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const directory = await temporaryFolder(opened);
  await writeSiteFiles(directory);
  await copyFile(TEXT, join(directory, "text"));
  const routes = options.isQuick ? 10 : 1_000;
  await writeCertificates(directory, routes);
  const page = "x".repeat(1_024);
  const server = await startNginx(directory, 1, (listen) => site(listen, directory, page));
  opened.defer(server.stop);
  const setup = { directory, serverPort: server.port, command: await installRelay(directory) };
  const rivals = await compareRivals({ ...setup, routes: 1 }, options);
  const compressed = await compareRivals({ ...setup, routes: 1, compress: true }, options);
  const many: Report[] = [];
  for (const version of VERSIONS) {
    for (const start of [startRelay, startCaddy]) {
      many.push(await measureCrowded(start, { ...setup, routes }, version, options));
    }
  }
  return {
    rows: [
      ...rivals.flatMap(({ rows }) => rows),
      "with a text of 11 KB, compressed with gzip:",
      ...compressed.flatMap(({ rows }) => rows),
      `with ${routes} routes and ${routes * CONNECTIONS_PER_ROUTE} idle connections:`,
      ...many.flatMap(({ rows }) => rows),
    ],
    json: {
      routes: { rivals: jsonOf(rivals), compressed: jsonOf(compressed), many: jsonOf(many) },
    },
  };
}

function jsonOf(reports: readonly Report[]): unknown {
  return Object.fromEntries(reports.flatMap(({ json }) => Object.entries(json)));
}

async function compareRivals(setup: Setup, options: PartOptions): Promise<Report[]> {
  await using opened = new AsyncDisposableStack();
  const proxies: Proxy[] = [];
  const { compress = false } = setup;
  for (const start of [startRelay, ...(compress ? [] : [startCaddy]), startTraefik]) {
    proxies.push(await start({ ...setup, opened }));
  }
  const reports: Report[] = [];
  for (const version of VERSIONS) reports.push(await compare(proxies, version, options, compress));
  return reports;
}

/** One proxy at a time: the benchmark has no file descriptors for the connections of two. */
async function measureCrowded(
  start: (options: ProxyOptions) => Promise<Proxy>,
  setup: Setup,
  version: Version,
  options: PartOptions,
): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const proxy = await start({ ...setup, opened });
  const connections = setup.routes * CONNECTIONS_PER_ROUTE;
  options.say(`opening ${connections} connections with ${proxy.name}`);
  const visitors: Visitor[] = [];
  const askAll = (): Promise<unknown> =>
    Promise.all(
      Array.from({ length: CLIENTS }, async (_, client) => {
        for (let at = client; at < connections; at += CLIENTS) {
          const where = { host: hostOf(at % setup.routes), localAddress: `127.0.1.${client + 1}` };
          await (visitors[at] ??= opened.use(openVisitor(proxy.port, { ...where, version }))).ask();
        }
      }),
    );
  await askAll();
  const idleMegabytes = Math.round(usageOf(proxy.folder).megabytes);
  // The relay closes idle connections after two minutes.
  const rounds = Math.min(options.rounds, 3);
  const { rows, json } = await compare([proxy], version, { ...options, rounds });
  // Each connection must still work.
  await askAll();
  return {
    rows: rows.map((row) => `${row}; ${idleMegabytes} MB before the load`),
    json: { ...json, [`${version}, ${proxy.name}, before the load`]: { megabytes: idleMegabytes } },
  };
}

async function compare(
  proxies: readonly Proxy[],
  version: Version,
  { rounds, isQuick, say }: PartOptions,
  isCompressed = false,
): Promise<Report> {
  const rows: string[] = [];
  const json: Record<string, unknown> = {};
  // With a duration below a second, h2load may never end.
  const size = isQuick ? "--requests=128" : "--duration=2";
  const args = [...LOADS[version], size, ...(isCompressed ? ["-Haccept-encoding: gzip"] : [])];
  const path = isCompressed ? "/text" : "/";
  say(`measuring ${version}`);
  const runs = new Map(proxies.map((proxy) => [proxy, [] as Figures[]]));
  for (const proxy of proxies) {
    for (let load = 0; load < (isQuick ? 0 : WARM_UP_LOADS); load++) {
      await runLoad(proxy, args, path);
    }
  }
  for (let round = 0; round < (isQuick ? 1 : rounds); round++) {
    for (const [proxy, all] of runs) all.push(await runLoad(proxy, args, path));
  }
  for (const [{ name }, all] of runs) {
    const middle = (key: keyof Figures): number => median(all.map((figures) => figures[key]));
    const whole = (key: keyof Figures): number => Math.round(middle(key));
    const speed = `${whole("perSecond")}/s, p99 ${middle("p99Ms").toFixed(1)} ms`;
    const memory = `${whole("megabytes")} MB (program: ${whole("fileMegabytes")})`;
    const cost = `${whole("cpuMicroseconds")} µs of CPU each, ${memory}`;
    const body = isCompressed ? `, ${whole("bodyBytes")} bytes` : "";
    rows.push(`${`${version}, ${name}:`.padEnd(44)} ${speed}, ${cost}${body}`);
    json[`${version}, ${name}`] = { runs: all, megabytes: whole("megabytes") };
  }
  return { rows, json };
}
