import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { HOST, startNginx, STREAM_MODULE } from "./relay/nginx.ts";
import { nginxPaths, PROCESSES, relayPaths } from "./relay/paths.ts";
import { LOADS, rateOf, site, writeSiteFiles } from "./web-load.ts";

export function missingForRelay(): string | undefined {
  const hasPrograms = ["nginx", "wrk"].every((name) => !spawnSync(name, ["-v"]).error);
  if (hasPrograms && existsSync(STREAM_MODULE)) return undefined;
  return "it needs nginx with its stream module, and wrk: apt-get install nginx libnginx-mod-stream wrk";
}

/**
 * Compares the relay with nginx's stream proxy. They take turns in front of the same web server.
 */
export async function measureRelay({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const directory = await temporaryFolder(opened);
  await writeSiteFiles(directory);
  const server = await startNginx(directory, 1, (listen) => site(listen, directory));
  opened.defer(server.stop);
  const options = { directory, serverPort: server.port, opened };
  const [ours, theirs] = [await relayPaths(options), await nginxPaths(options)];

  const rows = [`relay and nginx with ${PROCESSES} processes each:`];
  const json: Record<string, unknown> = {};
  for (const path of ["plain", "tls"] as const) {
    for (const load of LOADS) {
      const name = `${path === "tls" ? "TLS" : path}: ${load.name}`;
      say(`measuring ${name}`);
      if (!isQuick) await rateOf(`${HOST}:${ours[path]}`, load, 1);
      const rates = { relay: [] as number[], nginx: [] as number[] };
      for (let round = 0; round < rounds; round++) {
        rates.relay.push(await rateOf(`${HOST}:${ours[path]}`, load, isQuick ? 1 : 2));
        rates.nginx.push(await rateOf(`${HOST}:${theirs[path]}`, load, isQuick ? 1 : 2));
      }
      const [relay, nginx] = [median(rates.relay), median(rates.nginx)];
      const figures = `relay ${Math.round(relay)}${load.unit}, nginx ${Math.round(nginx)}${load.unit}`;
      rows.push(`${`${name}:`.padEnd(44)} ${figures}, ratio ${(relay / nginx).toFixed(2)}`);
      json[name] = rates;
    }
  }
  return { rows, json: { relay: json } };
}
