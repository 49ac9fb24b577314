import { missingForHosts } from "@waggle/test-hosts";
import type { PartOptions, Report } from "./figures.ts";
import { measureFleetChanges, measureRealChanges } from "./networks/endpoint-changes.ts";
import { measureNames } from "./networks/names.ts";
import { measurePublishedPort, startWebServer } from "./networks/published-port.ts";
import { withSwarm } from "./networks/swarm.ts";

export function missingForNetworks(): string | undefined {
  const programs = {
    docker: "docker-cli",
    nft: "nftables",
    conntrack: "conntrack",
    nginx: "nginx",
    wrk: "wrk",
    dnsmasq: "dnsmasq-base",
    dnsperf: "dnsperf",
  };
  return missingForHosts({ engines: false, programs });
}

/** Measures published ports, DNS, and how fast nodes follow a change of endpoints. */
export async function measureNetworks(options: PartOptions): Promise<Report> {
  options.say("starting five nodes with overlay networks");
  const reports = await withSwarm({ nodes: 5, hosts: 6 }, async (swarm) => {
    const server = await startWebServer(swarm);
    return [
      await measurePublishedPort(swarm, server, options),
      await measureNames(swarm, server, options),
      await measureRealChanges(swarm, options),
    ];
  });
  const networks = Object.assign({}, ...reports.map(({ json }) => json)) as unknown;
  return { rows: reports.flatMap(({ rows }) => rows), json: { networks } };
}

export function missingForEndpoints(): string | undefined {
  return missingForHosts({ engines: false, programs: { docker: "docker-cli" } });
}

/** Measures how fast three managers bring a change of endpoints to thousands of agents. */
export function measureEndpoints(options: PartOptions): Promise<Report> {
  return withSwarm({ nodes: 3, hosts: 1 }, (swarm) => measureFleetChanges(swarm, options));
}
