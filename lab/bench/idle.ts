import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ServiceSpecJson } from "@waggle/client";
import { HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { type Host, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import type { PartOptions, Report } from "./figures.ts";
import { describeCost, idleCosts } from "./idle/cost.ts";
import { startOn } from "./start-on.ts";

const WAIT = { timeoutMs: 900_000, pollMs: 5_000 };

export function missingForIdle(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl", nft: "nftables" } });
}

/**
 * Measures a real worker at rest among simulated nodes, in a small and a large swarm at the same
 * time.
 */
export async function measureIdle({ agents, isQuick, say }: PartOptions): Promise<Report> {
  const sizes = [50, agents ?? (isQuick ? 200 : 5_000)];
  const minutes = isQuick ? 1 : 20;
  await using small = await createSwarm();
  await using large = await createSwarm();
  say(`starting swarms of ${sizes.join(" and ")} nodes`);
  const pids = await Promise.all([small, large].map((swarm, at) => startSwarm(swarm, sizes[at]!)));
  // V8 collects the garbage of the start.
  await sleep(60_000);
  say(`measuring for ${minutes} minutes`);
  const costs = await idleCosts(pids, minutes);
  const rows = costs.map(
    (cost, at) => `${`idle worker among ${sizes[at]} nodes:`.padEnd(44)} ${describeCost(cost)}`,
  );
  return { rows, json: { idle: costs.map((cost, at) => ({ nodes: sizes[at], ...cost })) } };
}

function createSwarm(): Promise<HostSwarm> {
  return HostSwarm.create({
    ...{ managers: 1, workers: 1, engines: [], program: installNode, keepsTasks: true },
    nodeOptions: ({ host, isManager }) =>
      isManager
        ? // The simulated agent joins on loopback.
          { listenAddress: "0.0.0.0", flags: [`--advertise-addr=${host.address}`] }
        : { flags: ["--metrics-addr=127.0.0.1"] },
  });
}

/** Resolves to the pid of the worker, when it has passed on all changes of membership. */
async function startSwarm(real: HostSwarm, size: number): Promise<number> {
  await real.start({ joinsWorkers: false });
  const { host: managerHost, node: manager } = real.managers[0]!;
  const { host: workerHost, node: worker } = real.workers[0]!;
  const { networks, services, swarm } = manager.client;
  const JoinToken = (await swarm.inspect()).JoinTokens.Worker;
  const { address } = managerHost;
  await startScript(managerHost, "agent.ts", [JoinToken, address]);
  await startScript(managerHost, "crowd.ts", [address, manager.dataDirectory, String(size - 2)]);
  await worker.client.swarm.join({ ListenAddr: "0.0.0.0:2377", RemoteAddrs: [address], JoinToken });

  const IPAM = { Config: [{ Subnet: "10.99.0.0/16" }] };
  await networks.create({ Name: "ingress", Driver: "overlay", Ingress: true, IPAM });
  // The worker's kernel gets two addresses for each simulated node: they stand for the node's own,
  // and that of a task.
  const specs = [
    specOf(8080, workerHost.name, 1),
    specOf(8081, "agent-1", size - 2),
    specOf(8082, "agent-1", size - 2),
  ];
  for (const spec of specs) await services.create(spec);
  const allRun = async (): Promise<true | undefined> =>
    (await services.list({ status: true })).every(
      ({ ServiceStatus: status }) => status!.RunningTasks === status!.DesiredTasks,
    ) || undefined;
  await waitUntil("all tasks to run", allRun, WAIT);

  const wanted = [`waggle_swim_members_alive ${size}`, "waggle_swim_queued_messages 0"];
  const isQuiet = async (): Promise<true | undefined> => {
    const lines = (await workerHost.run(["curl", "-sS", "127.0.0.1:9377/metrics"])).split("\n");
    return wanted.every((line) => lines.includes(line)) || undefined;
  };
  await waitUntil("the worker's gossip to rest", isQuiet, WAIT);
  return worker.pid!;
}

/** Resolves when the script has printed a line. It ends with its host. */
async function startScript(host: Host, name: string, words: readonly string[]): Promise<void> {
  const script = join(import.meta.dirname, "idle", name);
  const { output } = startOn(host, [
    process.execPath,
    "--conditions=@waggle/source",
    script,
    ...words,
  ]);
  await once(output, "line", { signal: AbortSignal.timeout(WAIT.timeoutMs) });
}

function specOf(port: number, hostname: string, replicas: number): ServiceSpecJson {
  return {
    Name: `port-${port}`,
    TaskTemplate: {
      ContainerSpec: { Image: "process", Args: ["sleep", "86400"] },
      Placement: { Constraints: [`node.hostname==${hostname}`] },
    },
    Mode: { Replicated: { Replicas: replicas } },
    EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: port }] },
  };
}
