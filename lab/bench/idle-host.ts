import { setTimeout as sleep } from "node:timers/promises";
import { BASELINE, HostSwarm, type SwarmNode, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage, missingForHosts } from "@waggle/test-hosts";
import { DOCKER_SWARM } from "../support/docker-swarm.ts";
import { installBaseline, installNode } from "./built-node.ts";
import { type PartOptions, type Report, textRow } from "./figures.ts";
import { describeCost, watchHost } from "./idle/host-cost.ts";

/** In this time, V8 and Go collect the garbage of the start. */
const SETTLE_MS = 60_000;
const WAIT = { timeoutMs: 300_000, pollMs: 1_000 };

const SIDES = [
  { side: "Waggle", nodes: { program: installNode } },
  { side: "Docker Swarm", nodes: { orchestrator: DOCKER_SWARM } },
  { side: BASELINE.release, nodes: { program: installBaseline } },
];

export function missingForIdleHost(): string | undefined {
  return missingForHosts({ engines: true, programs: { nft: "nftables" } });
}

/**
 * Measures all processes of a manager's and a worker's host, outside of their containers. The
 * swarms of all sides rest at the same time.
 */
export async function measureIdleHost(options: PartOptions): Promise<Report> {
  const { isQuick, say, restSeconds = isQuick ? 10 : 120 } = options;
  await using opened = new AsyncDisposableStack();
  const machines = [];
  for (const { side, nodes } of SIDES) {
    say(`starting a swarm of ${side}`);
    const size = { managers: 1, workers: 1, keepsTasks: true };
    const swarm = opened.use(await HostSwarm.create<SwarmNode>({ ...size, ...nodes }));
    await startContainers(swarm, options);
    for (const { host, isManager } of swarm.machines) {
      machines.push({ name: `idle ${isManager ? "manager" : "worker"}, ${side}`, host });
    }
  }
  if (!isQuick) await sleep(SETTLE_MS);
  say(`measuring for ${restSeconds} s`);
  const watched = [];
  for (const { name, host } of machines) watched.push({ name, costOf: await watchHost(host) });
  await sleep(restSeconds * 1_000);
  const rows = [];
  const idleHosts: Record<string, unknown> = {};
  for (const { name, costOf } of watched) {
    const costs = await costOf();
    for (const [program, cost] of costs) {
      rows.push(textRow(program === "all" ? name : `  ${program}`, describeCost(cost)));
    }
    idleHosts[name] = Object.fromEntries(costs);
  }
  return { rows, json: { idleHosts } };
}

async function startContainers(
  swarm: HostSwarm<SwarmNode>,
  { isQuick, hasNetworks, replicas = isQuick ? 1 : 10 }: PartOptions,
): Promise<void> {
  const hosts = swarm.hosts.all;
  const image = await loadTestImage(hosts);
  await swarm.start();
  await swarm.docker(["network", "create", "--driver", "overlay", "backend"]);
  await swarm.docker([
    ...["service", "create", "--detach", "--no-resolve-image", "--network", "backend"],
    ...["--replicas", `${hosts.length * replicas}`, "--replicas-max-per-node", `${replicas}`],
    ...(hasNetworks === true ? ["--publish", "8080:80"] : []),
    ...[image, "httpd", "-f", "-h", "/www"],
  ]);
  const allRun = async (): Promise<true | undefined> => {
    const tasks = await swarm.managers[0]!.node.client.tasks.list();
    const running = tasks.filter(({ Status }) => Status.State === "running");
    return running.length === hosts.length * replicas || undefined;
  };
  await waitUntil("all containers to run", allRun, WAIT);
}
