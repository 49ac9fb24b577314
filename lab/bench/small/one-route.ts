import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { readProc } from "../../support/processes.ts";
import { installNode } from "../built-node.ts";
import { median, type PartOptions, type Report } from "../figures.ts";
import { writeCertificate } from "../routes/proxies.ts";
import { startOn } from "../start-on.ts";
import { site } from "../web-load.ts";
import { describeSizes, proportionalMegabytes, type Sizes, sizesOn, withOwnNode } from "./hosts.ts";

const NAME = "web.test";
const PORTS = { Waggle: 443, Caddy: 8443 };
/** The arguments of h2load: 64 requests at a time. */
const LOADS = { "HTTP/1.1": ["--h1", "-c64"], "HTTP/2": ["-c16", "-m4"] };
const CADDYFILE = `{
  admin off
  auto_https off
}
:${PORTS.Caddy} {
  tls chain.pem key.pem
  reverse_proxy 127.0.0.1:8081 {
    transport http {
      keepalive_idle_conns_per_host 256
    }
  }
}`;

/**
 * A manager with one HTTPS route on a host with 1 GB. It takes turns with Caddy, which has its
 * nginx on loopback.
 */
export async function measureOneRoute({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  say("starting a manager on a host with 1 GB");
  await using swarm = await HostSwarm.create({
    ...{ managers: 1, workers: 0, clients: ["visitor"], engines: [], memoryBytes: { h1: 2 ** 30 } },
    program: installNode,
    nodeOptions: async ({ host }, program) => ({ program: await withOwnNode(host, program) }),
  });
  await swarm.start();
  const [{ host, node }, visitor] = [swarm.machines[0]!, swarm.hosts.get("visitor")];
  await node.client.networks.create({ Name: "back", Driver: "overlay" });
  await node.client.services.create({
    Name: "web",
    Labels: { "waggle.route.host": NAME, "waggle.route.port": "80" },
    TaskTemplate: {
      ContainerSpec: { Image: "process", User: "root", Args: await nginxOf(host, "80") },
      Networks: [{ Target: "back" }],
    },
  });
  startOn(host, await nginxOf(host, "127.0.0.1:8081"));
  await startCaddy(host);
  for (const port of Object.values(PORTS)) {
    const url = ["--resolve", `${NAME}:${port}:${host.address}`, `https://${NAME}:${port}/`];
    await waitUntil(`port ${port}`, () => visitor.run(["curl", "-fsSk", ...url]));
  }

  const rows: string[] = [];
  const json: Record<string, unknown> = {};
  for (const [version, args] of Object.entries(LOADS)) {
    say(`measuring ${version}`);
    const rates = { Waggle: [] as number[], Caddy: [] as number[] };
    const samples: Sizes[] = [];
    // The first round is for V8, which compiles the relay.
    for (let round = 0; round <= (isQuick ? 1 : rounds); round++) {
      const load = (port: number) => rateOf(visitor, `${host.address}:${port}`, args, requests);
      const requests = isQuick ? 5_000 : round === 0 ? 80_000 : 30_000;
      const loading = load(PORTS.Waggle);
      do samples.push(await sizesOn(host, node.pid));
      while ((await Promise.race([loading, sleep(1_000)])) === undefined);
      const own = await loading;
      if (round > 0) rates.Waggle.push(own);
      const other = await load(PORTS.Caddy);
      if (round > 0) rates.Caddy.push(other);
    }
    const peak = samples.reduce((a, b) => (b.all > a.all ? b : a));
    const caddy = (await host.processes()).find((pid) => readProc(pid, "comm") === "caddy\n");
    const caddyMegabytes = Math.round(proportionalMegabytes(caddy!));
    rows.push(
      `one route, ${version}: ${Math.round(median(rates.Waggle))}/s, at most ${describeSizes(peak)};` +
        ` Caddy ${Math.round(median(rates.Caddy))}/s, ${caddyMegabytes} MB`,
    );
    say(rows.at(-1)!);
    json[version] = { rates, peak, caddyMegabytes };
  }
  return { rows, json };
}

/** Returns the command of an nginx that answers with 1 KiB. */
async function nginxOf({ directory }: Host, listen: string): Promise<string[]> {
  const file = join(directory, `nginx-${listen}.conf`);
  const http = site(`listen ${listen}`, directory, "x".repeat(1_024));
  await writeFile(file, `daemon off; master_process off; pid ${file}.pid; events {} ${http}`);
  return ["nginx", "-e", "stderr", "-c", file];
}

async function startCaddy(host: Host): Promise<void> {
  const { directory } = host;
  writeCertificate(directory);
  await writeFile(join(directory, "Caddyfile"), CADDYFILE);
  const folders = [`XDG_DATA_HOME=${directory}`, `XDG_CONFIG_HOME=${directory}`];
  startOn(host, ["env", "-C", directory, ...folders, "sh", "-c", "exec caddy run 2>caddy.log"]);
}

/** @throws if a request fails. */
async function rateOf(visitor: Host, server: string, args: string[], requests: number) {
  const target = [`--requests=${requests}`, `--connect-to=${server}`, `https://${NAME}/`];
  const output = await visitor.run(["h2load", ...args, ...target], { timeoutMs: 120_000 });
  if (!output.includes(" 0 failed, 0 errored")) throw new Error(`requests failed:\n${output}`);
  return Number(/([\d.]+) req\/s/.exec(output)?.[1]);
}
