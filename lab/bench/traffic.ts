import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";
import { type PartOptions, type Report, seconds } from "./figures.ts";
import { EVENTS } from "./traffic/events.ts";
import type { Failure, Tally } from "./traffic/load.ts";
import { PATHS, Site, type SiteOptions } from "./traffic/site.ts";

export function missingForTraffic(): string | undefined {
  const programs = {
    curl: "curl",
    docker: "docker-cli",
    nft: "nftables",
    conntrack: "conntrack",
    setpriv: "util-linux",
  };
  return missingForHosts({ engines: false, programs });
}

/**
 * Counts the requests to a published port that fail while the service or the swarm changes. The
 * exit code is 1 if a request fails without a kill, or if a connection hangs after one.
 */
export async function measureTraffic(options: PartOptions): Promise<Report> {
  const rows: string[] = [];
  const traffic: Record<string, unknown> = {};
  const program = [process.execPath, buildNode()];
  for (const path of PATHS) {
    const report = await measurePath({ path, program }, options);
    rows.push(`lost requests with ${path}:`, ...report.rows.map((row) => `  ${row}`));
    traffic[path] = report.json;
  }
  return { rows, json: { traffic } };
}

async function measurePath(
  { path, program }: Omit<SiteOptions, "managers">,
  { isQuick, say }: PartOptions,
): Promise<Report> {
  await using site = await Site.create({ managers: isQuick ? 1 : 3, path, program });
  const rows: string[] = [];
  const traffic: Record<string, Tally> = {};
  say(`starting the nodes and a service with a published port: ${path}`);
  await site.start({ updateParallelism: isQuick ? 4 : 2 });
  const tally = site.startLoad();
  const isSteady = async (): Promise<true | undefined> => {
    const { answered, failures } = await tally();
    return (answered > 0 && failures.length === 0) || undefined;
  };
  for (const { name, run } of EVENTS.filter((event) => !isQuick || event.isQuick === true)) {
    await waitUntil("all requests to succeed", isSteady, { pollMs: 500 });
    const startedMs = performance.now();
    const killedMs = await run(site);
    await sleep(1_000);
    const tookMs = performance.now() - startedMs;
    const { answered, failures } = (traffic[name] = await tally());
    const rate = Math.round((answered / tookMs) * 1_000);
    rows.push(
      `${`${name}:`.padEnd(42)} ${failures.length} lost of ${answered + failures.length} (${rate}/s)` +
        describe(failures, killedMs),
    );
    say(rows.at(-1)!);
    if (killedMs === undefined ? failures.length > 0 : failures.some(isHang)) process.exitCode = 1;
  }
  return { rows, json: traffic };
}

function isHang({ kind, reason }: Failure): boolean {
  return kind !== "UDP" && reason === "timeout";
}

function describe(failures: readonly Failure[], killedMs: number | undefined): string {
  if (failures.length === 0) return "";
  if (killedMs === undefined) {
    return `; ${[...new Set(failures.map(({ kind, reason }) => `${kind}: ${reason}`))].join(", ")}`;
  }
  // A lost datagram has no error.
  const connections = failures.filter(({ kind }) => kind !== "UDP");
  const last = (times: readonly number[]): string =>
    seconds(Math.max(killedMs, ...times) - killedMs);
  return (
    `; the last was sent after ${last(failures.map(({ sentMs }) => sentMs))}, connections ended within` +
    ` ${last(connections.map(({ endedMs }) => endedMs))}, ${failures.filter(isHang).length} hung`
  );
}
