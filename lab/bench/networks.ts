import { HostSwarm, startSwarm } from "@waggle/local-swarm/testing";
import { createHosts, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import type { PartOptions, Report } from "./figures.ts";
import { measureFleetChanges, measureRealChanges } from "./networks/endpoint-changes.ts";
import { measureNames } from "./networks/names.ts";
import { measurePublishedPort, startWebServer } from "./networks/published-port.ts";
import { measureReplacedTask } from "./networks/replaced-task.ts";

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

/** Measures published ports, DNS, and the time and CPU that a change of endpoints takes. */
export async function measureNetworks(options: PartOptions): Promise<Report> {
  const replacedTask = await measureReplacedTask(options);
  options.say("starting five nodes with overlay networks");
  const size = { managers: 3, workers: 2, clients: ["outside"] };
  await using swarm = await HostSwarm.create({ ...size, engines: [], program: installNode });
  await swarm.start();
  const server = await startWebServer(swarm);
  const reports = [
    await measurePublishedPort(swarm, server, options),
    await measureNames(swarm, server, options),
    await measureRealChanges(swarm, options),
    replacedTask,
  ];
  const networks = Object.assign({}, ...reports.map(({ json }) => json)) as unknown;
  return { rows: reports.flatMap(({ rows }) => rows), json: { networks } };
}

export function missingForEndpoints(): string | undefined {
  return missingForHosts({ engines: false, programs: { docker: "docker-cli" } });
}

/** Measures how fast three managers bring a change of endpoints to thousands of agents. */
export async function measureEndpoints(options: PartOptions): Promise<Report> {
  // The managers and the agents share one host, and connect on loopback.
  await using hosts = await createHosts({ count: 1, engines: false });
  const host = hosts.get("h1");
  await using swarm = await startSwarm({
    ...{ managers: 3, workers: 0, logLevel: "info", flags: ["--engine=none", "--no-overlay"] },
    program: host.command(await installNode(host.directory)),
  });
  return await measureFleetChanges(host, swarm.managers[0]!, options);
}
