import { on } from "node:events";
import { join } from "node:path";
import type { Interface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { HostSwarm, LocalNode } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { docker } from "../docker.ts";
import { median, p99, type PartOptions, type Report, seconds } from "../figures.ts";
import { startOn } from "../start-on.ts";

const PORT = 8081;
const CHANGES_PER_ROUND = 20;
/** nft 1.0.6 warns of sets that it has forgotten. */
const MONITOR = ["sh", "-c", "exec nft monitor 2>&1"];
const PAUSE_MS = 200;
const TIMEOUT_MS = 600_000;

/**
 * Resolves when all nodes balance the service `many` over this number of tasks. Call it before the
 * change.
 */
type InForce = (tasks: number) => Promise<unknown>;

/** A change is in force on a real node when its kernel reports the new rule of the balancer. */
export async function measureRealChanges(
  { machines }: HostSwarm,
  options: PartOptions,
): Promise<Report> {
  const manager = machines[0]!.node;
  const monitors = machines.map(({ host }) => startOn(host, MONITOR).output);
  const inForce: InForce = (tasks) => {
    const rule = new RegExp(`^add rule ip waggle tcp-${PORT} .* mod ${tasks}( |$)`);
    return Promise.all(monitors.map((monitor) => untilLine(monitor, rule)));
  };
  await createService(manager);
  return measureChanges(manager, { nodes: `${machines.length} nodes`, inForce }, options);
}

/** A change is in force on a simulated node when it has decoded the message. */
export async function measureFleetChanges(
  host: Host,
  manager: LocalNode,
  options: PartOptions,
): Promise<Report> {
  const agents = options.agents ?? (options.isQuick ? 20 : 5_000);
  options.say(`starting ${agents} simulated nodes`);
  const { client } = manager;
  const { JoinTokens: tokens } = await client.swarm.inspect();
  const { Swarm: info } = await client.info();
  // Otherwise V8 collects the whole heap after each 64 MB of buffers.
  const flags = ["--external-memory-accounted-in-global-limit", "--conditions=@waggle/source"];
  const { output: fleet, input } = startOn(host, [
    ...[process.execPath, ...flags],
    ...[join(import.meta.dirname, "endpoint-fleet.ts"), tokens.Worker],
    ...[info.RemoteManagers![0]!.Addr, String(agents)],
  ]);
  await untilLine(fleet, /^joined$/);
  options.say("giving each node an address");
  // The default subnet has too few addresses.
  await docker(manager, "network create --driver overlay --ingress --subnet 10.99.0.0/16 ingress");
  await createService(manager);
  input.write("\n");
  await untilLine(fleet, /^entered$/);
  const inForce: InForce = (tasks) => untilLine(fleet, new RegExp(`^${tasks}$`));
  return measureChanges(manager, { nodes: `${agents} simulated nodes`, inForce }, options);
}

function createService(manager: LocalNode): Promise<string> {
  return docker(
    manager,
    `service create -d --name many --replicas 0 -p ${PORT}:80 --constraint node.role==worker process sleep 3600`,
  );
}

/**
 * Scales the service down, one task at a time. Measures from before the request until the last node
 * follows it.
 */
async function measureChanges(
  { client }: LocalNode,
  { nodes, inForce }: { readonly nodes: string; readonly inForce: InForce },
  { rounds, isQuick, say }: PartOptions,
): Promise<Report> {
  say(`measuring changes of endpoints on ${nodes}`);
  const scale = async (tasks: number): Promise<number> => {
    const { Spec: spec, Version: version } = await client.services.inspect("many");
    const body = { ...spec, Mode: { Replicated: { Replicas: tasks } } };
    const startedMs = performance.now();
    const [endedMs] = await Promise.all([
      inForce(tasks).then(() => performance.now()),
      // Not `services.scale`, whose read would be part of the time.
      client.request("POST", "/services/many/update", { query: { version: version.Index }, body }),
    ]);
    await sleep(PAUSE_MS);
    return endedMs - startedMs;
  };
  const changes = isQuick ? 3 : CHANGES_PER_ROUND;
  const timesMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await scale(changes + 1);
    for (let tasks = changes; tasks > 0; tasks--) {
      timesMs.push(await scale(tasks));
      say(`scaled to ${tasks}: ${seconds(timesMs.at(-1)!)}`);
    }
  }
  const what = `endpoint change → ${nodes}`;
  const figures = `median ${seconds(median(timesMs))}, p99 ${seconds(p99(timesMs))} of ${timesMs.length}`;
  return { rows: [`${`${what}:`.padEnd(44)} ${figures}`], json: { [what]: timesMs } };
}

async function untilLine(output: Interface, pattern: RegExp): Promise<void> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  for await (const [line] of on(output, "line", { signal })) if (pattern.test(String(line))) return;
}
