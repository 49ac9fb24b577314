import { setTimeout as sleep } from "node:timers/promises";
import type { Host } from "@waggle/test-hosts";
import { type PartOptions, type Report, row, seconds, summary } from "./figures.ts";
import { type ContainerSwarm, containersOf, removeService, runningTasks } from "./swarms.ts";

const REPLICAS = 20;
const POLL_MS = 10;
const TIMEOUT_MS = 120_000;
const NETWORK = "scale";

interface ScaleTimes {
  /**
   * Time from the start of `docker service scale` until the task list shows all tasks as running.
   */
  readonly totalMs: number;
  /** Time from the service's `UpdatedAt` until an Engine begins to create the first container. */
  readonly untilCreateMs: number;
  /**
   * Time from the last container's `start` event until the task list shows all tasks as running.
   */
  readonly afterStartMs: number;
}

/**
 * Measures `docker service scale` from 0 to 20, without and with an overlay network. The swarms
 * take turns.
 */
export async function measureScale(
  swarms: readonly ContainerSwarm[],
  options: PartOptions,
): Promise<Report> {
  const plain = await compare(swarms, "", [], options);
  for (const swarm of swarms) await swarm.docker("network", "create", "--driver=overlay", NETWORK);
  const overlay = await compare(swarms, " in a network", ["--network", NETWORK], options);
  return {
    rows: [...plain.rows, ...overlay.rows],
    json: { scaleMs: plain.json, scaleInNetworkMs: overlay.json },
  };
}

async function compare(
  swarms: readonly ContainerSwarm[],
  where: string,
  flags: readonly string[],
  { rounds, say }: PartOptions,
): Promise<Report> {
  const title = `scale 0 → ${REPLICAS}${where}`;
  const times = new Map(swarms.map((swarm): [ContainerSwarm, ScaleTimes[]] => [swarm, []]));
  for (let round = 1; round <= rounds; round += 1) {
    for (const [swarm, all] of times) {
      const took = await scaleUp(swarm, `scale-${round}`, flags);
      all.push(took);
      say(
        `${title}, ${swarm.name}, round ${round}: ${seconds(took.totalMs)}; ` +
          `before the first container ${seconds(took.untilCreateMs)}, after the last ${seconds(took.afterStartMs)}`,
      );
    }
  }
  const measured = [...times].map(([{ name }, all]) => ({
    name,
    all,
    total: all.map(({ totalMs }) => totalMs),
    own: all.map(({ afterStartMs, untilCreateMs }) => untilCreateMs + afterStartMs),
  }));
  return {
    rows: [
      ...measured.map(({ name, total }) => row(`${title}, ${name}`, total)),
      ...measured.map(({ name, own }) => row(`  share of the orchestrator, ${name}`, own)),
    ],
    json: Object.fromEntries(
      measured.map(({ all, name, own, total }) => [
        name,
        { ...summary(total), ownShare: summary(own), all },
      ]),
    ),
  };
}

async function scaleUp(
  swarm: ContainerSwarm,
  service: string,
  flags: readonly string[],
): Promise<ScaleTimes> {
  const options = ["--detach", "--no-resolve-image", "--replicas", "0", "--stop-signal", "SIGKILL"];
  await swarm.docker(
    "service",
    "create",
    ...options,
    ...flags,
    "--name",
    service,
    swarm.image,
    "sleep",
    "1d",
  );
  // Compared with times of the Engines, which use the same clock.
  const startedAt = Date.now();
  const [, runningAt] = await Promise.all([
    swarm.docker("service", "scale", "--detach", `${service}=${REPLICAS}`),
    timeOfAllRunning(swarm, service),
  ]);
  const { UpdatedAt: updatedAt } = await swarm.api.services.inspect(service);
  const hosts = [swarm.manager, swarm.worker];
  const created = await Promise.all(hosts.map((host) => creationTimes(host, service)));
  const started = await Promise.all(
    hosts.map((host) => startTimes(host, service, startedAt, runningAt)),
  );
  await removeService(swarm, service);
  return {
    totalMs: runningAt - startedAt,
    untilCreateMs: Math.min(...created.flat()) - Date.parse(updatedAt),
    afterStartMs: runningAt - Math.max(...started.flat()),
  };
}

async function timeOfAllRunning(swarm: ContainerSwarm, service: string): Promise<number> {
  const deadline = Date.now() + TIMEOUT_MS;
  while (Date.now() < deadline) {
    if ((await runningTasks(swarm, service)).length === REPLICAS) return Date.now();
    await sleep(POLL_MS);
  }
  throw new Error(`${swarm.name} did not run ${REPLICAS} tasks within ${seconds(TIMEOUT_MS)}`);
}

/** Returns when the Engine began to create each container. */
async function creationTimes(host: Host, service: string): Promise<number[]> {
  const ids = await containersOf(host, service);
  if (ids.length === 0) return [];
  const times = await host.docker(["inspect", "--format", "{{.Created}}", ...ids]);
  return times.trim().split("\n").map(Date.parse);
}

/** Returns when the Engine reported the start of each container. */
async function startTimes(
  host: Host,
  service: string,
  since: number,
  until: number,
): Promise<number[]> {
  const times = await host.docker([
    ...["events", "--since", String(since / 1000), "--until", String(until / 1000)],
    ...["--filter", "event=start", "--filter", `label=com.docker.swarm.service.name=${service}`],
    ...["--format", "{{.TimeNano}}"],
  ]);
  return times.split("\n").flatMap((time) => (time === "" ? [] : [Number(time) / 1e6]));
}
