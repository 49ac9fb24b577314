import type { Socket } from "node:net";
import { findProgram } from "@waggle/test-hosts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { missingForRelay } from "./relay.ts";
import { startNginx } from "./relay/nginx.ts";
import type { PathOptions } from "./relay/paths.ts";
import { type Figures, LOADS, openIdle, runLoad, usageOf } from "./routes/load.ts";
import {
  hostOf,
  type Proxy,
  startCaddy,
  startRelay,
  startTraefik,
  writeCertificate,
} from "./routes/proxies.ts";
import { site, writeSiteFiles } from "./web-load.ts";

export function missingForRoutes(): string | undefined {
  if (["caddy", "traefik", "h2load", "openssl"].every((name) => findProgram(name) !== undefined))
    return missingForRelay();
  return "it needs traefik from conda-forge, and: apt-get install caddy nghttp2-client openssl";
}

/** Compares the relay's HTTPS proxy with Caddy and Traefik. They take turns in front of the same web server. */
export async function measureRoutes(options: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const directory = await temporaryFolder(opened);
  await writeSiteFiles(directory);
  writeCertificate(directory);
  const page = "x".repeat(1_024);
  const server = await startNginx(directory, 1, (listen) => site(listen, directory, page));
  opened.defer(server.stop);
  const paths = { directory, serverPort: server.port, opened };
  const relay = await startRelay(paths, 1);
  const rivals = await compare(
    [relay, await startCaddy(paths), await startTraefik(paths)],
    options,
  );
  const many = await compareWithMany(relay, paths, options);
  return {
    rows: [...rivals.rows, ...many.rows],
    json: { routes: { rivals: rivals.json, many: many.json } },
  };
}

/** Compares `relay` with one that has many routes and idle connections. */
async function compareWithMany(
  relay: Proxy,
  paths: PathOptions,
  options: PartOptions,
): Promise<Report> {
  const [routes, connections] = options.isQuick ? [10, 40] : [1_000, 10_000];
  const clients = 20;
  options.say(`opening ${connections} connections to ${routes} routes`);
  const crowded = await startRelay(paths, routes);
  const sockets: Socket[] = [];
  try {
    await Promise.all(
      Array.from({ length: clients }, async (_, client) => {
        for (let at = client; at < connections; at += clients)
          sockets.push(await openIdle(crowded.port, hostOf(at % routes), `127.0.1.${client + 1}`));
      }),
    );
    // The relay closes idle connections after two minutes.
    const report = await compare([relay, crowded], {
      ...options,
      rounds: Math.min(options.rounds, 5),
    });
    const idle = sockets.filter(({ destroyed }) => !destroyed).length;
    return {
      rows: [`with ${idle} idle connections:`, ...report.rows],
      json: { ...report.json, idle },
    };
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

async function compare(
  proxies: readonly Proxy[],
  { rounds, isQuick, say }: PartOptions,
): Promise<Report> {
  const rows: string[] = [];
  const json: Record<string, unknown> = {};
  // With a duration below a second, h2load may never end.
  const size = isQuick ? "--requests=128" : "--duration=2";
  for (const [version, args] of Object.entries(LOADS)) {
    say(`measuring ${version}`);
    const runs = new Map(proxies.map((proxy) => [proxy, [] as Figures[]]));
    // V8 needs about six seconds of load to compile the relay.
    if (!isQuick) for (const proxy of proxies) await runLoad(proxy, [...args, "--duration=8"]);
    for (let round = 0; round < (isQuick ? 1 : rounds); round++)
      for (const [proxy, all] of runs) all.push(await runLoad(proxy, [...args, size]));
    for (const [{ name, folder }, all] of runs) {
      const middle = (key: keyof Figures): number => median(all.map((figures) => figures[key]));
      const megabytes = Math.round(usageOf(folder).megabytes);
      const speed = `${Math.round(middle("perSecond"))}/s, p99 ${middle("p99Ms").toFixed(1)} ms`;
      const cost = `${Math.round(middle("cpuMicroseconds"))} µs of CPU each, ${megabytes} MB`;
      rows.push(`${`${version}, ${name}:`.padEnd(44)} ${speed}, ${cost}`);
      json[`${version}, ${name}`] = { runs: all, megabytes };
    }
  }
  return { rows, json };
}
