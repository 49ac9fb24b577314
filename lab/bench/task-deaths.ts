import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { type Host, loadTestImage, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { type PartOptions, type Report, row } from "./figures.ts";
import { startOn } from "./start-on.ts";

const SERVICE = "web";
const PORT = 8080;
const REPLICAS = 2;
/** Only connections that start within this time after the kill count. */
const WATCHED_MS = 2000;
/** After this time each connection has succeeded or failed. */
const ANSWERS_MS = 1500;
/** Longer than that first time, so that the task is replaced only after the measurement. */
const RESTART_DELAY = "3s";
/** Accepts connections at once. A slow server with a short queue would drop some itself. */
const SERVER = "require('net').createServer((socket) => socket.on('error', () => 0)).listen(80)";

/** The start times of one client's connections, in Unix milliseconds. */
interface Connections {
  readonly failed: number[];
  readonly made: number[];
}

export function missingForTaskDeaths(): string | undefined {
  return missingForHosts({ engines: true, programs: { nft: "nftables" } });
}

/**
 * Kills the first process of a container while a client connects to the published port of another
 * worker. Measures the time from the kill to the start of the last failed connection: with the only
 * manager, while the Engine hangs, and after the manager was killed.
 */
export async function measureTaskDeaths(options: PartOptions): Promise<Report> {
  const size = { managers: 1, workers: 2, clients: ["client"] };
  await using swarm = await HostSwarm.create({ ...size, engines: ["h2"], program: installNode });
  const [, worker, entry, client] = swarm.hosts.all as [Host, Host, Host, Host];
  const image = await loadTestImage([worker], { programs: [process.execPath] });
  await swarm.start();
  await swarm.docker([
    ...["service", "create", "--detach", "--no-resolve-image", "--name", SERVICE],
    ...["--replicas", String(REPLICAS), "--restart-delay", RESTART_DELAY],
    ...["--constraint", `node.hostname==${worker.name}`, "--publish", `${PORT}:80`],
    ...[image, "node", "-e", SERVER],
  ]);
  const connections = connectSteadily(client, entry.address);
  const withManagers = await killTasks(worker, connections, options);
  const withHungEngine = await killTasks(worker, connections, { ...options, freezesEngine: true });
  await untilServing(worker, connections);
  swarm.managers[0]!.node.signal("SIGKILL");
  const without = await killTasks(worker, connections, options);
  return {
    rows: [
      row("task killed → last connection to it", withManagers),
      row("the same while the Engine hangs", withHungEngine),
      row("the same without managers", without),
    ],
    json: { taskKilledToLastFailedConnectionMs: { withManagers, withHungEngine, without } },
  };
}

async function killTasks(
  worker: Host,
  connections: Connections,
  { rounds, say, freezesEngine = false }: PartOptions & { readonly freezesEngine?: boolean },
): Promise<number[]> {
  const times: number[] = [];
  for (let kill = 1; kill <= rounds; kill += 1) {
    const pid = await untilServing(worker, connections);
    if (freezesEngine) await worker.freezeEngine();
    const killedAt = Date.now();
    process.kill(pid, "SIGKILL");
    await sleep(WATCHED_MS + ANSWERS_MS);
    if (freezesEngine) await worker.thawEngine();
    const began = (at: number): boolean => at >= killedAt && at < killedAt + WATCHED_MS;
    if (!connections.made.some(began)) throw new Error("no connection succeeded after the kill");
    const failed = connections.failed.filter(began);
    const tookMs = Math.max(killedAt, ...failed) - killedAt;
    times.push(tookMs);
    say(`task killed, ${kill}: ${failed.length} connections failed, the last after ${tookMs} ms`);
  }
  return times;
}

/** Waits until all replicas get connections. Returns the first process of one of them. */
async function untilServing(worker: Host, connections: Connections): Promise<number> {
  const pids = await waitUntil("all replicas to run", () => firstProcesses(worker));
  // The new one gets traffic before its server listens.
  await sleep(ANSWERS_MS);
  await waitUntil("all connections to succeed", () => allSucceed(connections));
  return pids[0]!;
}

/** The client ends with its host. */
function connectSteadily(client: Host, address: string): Connections {
  const program = join(import.meta.dirname, "connect.ts");
  const { output } = startOn(client, [process.execPath, program, address, String(PORT)]);
  const connections: Connections = { failed: [], made: [] };
  output.on("line", (line) => {
    const [begunAt, result] = line.split(" ");
    (result === "failed" ? connections.failed : connections.made).push(Number(begunAt));
  });
  return connections;
}

/** Returns true if there are recent connections, and none failed in the last second. */
function allSucceed({ failed, made }: Connections): true | undefined {
  const since = Date.now() - ANSWERS_MS;
  return (made.at(-1) ?? 0) > since && (failed.at(-1) ?? 0) < since ? true : undefined;
}

/** The first process of each container, if all replicas run. */
async function firstProcesses(host: Host): Promise<number[] | undefined> {
  const ids = (await host.docker(["ps", "--quiet"])).split("\n").filter((id) => id !== "");
  if (ids.length !== REPLICAS) return undefined;
  const pids = await host.docker(["inspect", "--format", "{{.State.Pid}}", ...ids]);
  const numbers = pids.trim().split("\n").map(Number);
  return numbers.every((pid) => pid > 0) ? numbers : undefined;
}
