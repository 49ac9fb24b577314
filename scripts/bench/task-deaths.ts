import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "../../packages/local-swarm/src/testing/index.ts";
import { type Host, loadTestImage } from "../../packages/test-hosts/src/index.ts";
import { type PartOptions, type Report, row, summary } from "./figures.ts";
import { type ContainerSwarm, containersOf, removeService, waitForRunning } from "./swarms.ts";

const SERVICE = "web";
const PORT = 8080;
const REPLICAS = 2;
/** Only connections that start within this time after the kill count. */
const WATCHED_MS = 3000;
/** After this time each connection has succeeded or failed. */
const ANSWERS_MS = 1500;
/** Longer than both times above, so that the task is replaced only after the measurement. */
const RESTART_DELAY = "8s";
/** Accepts connections at once. A slow server with a short queue would drop some itself. */
const SERVER = "require('net').createServer((socket) => socket.on('error', () => 0)).listen(80)";
const TIMEOUT_MS = 60_000;

/** The start times of one client's connections, in Unix milliseconds. */
interface Connections {
  readonly failed: number[];
  readonly made: number[];
  readonly process: ChildProcess;
}

/**
 * Kills the first process of a task while a client connects to the published port of another host. Returns the time
 * from the kill to the start of the last failed connection.
 */
export async function measureTaskDeaths(
  swarm: ContainerSwarm,
  { rounds, say }: PartOptions,
): Promise<Report> {
  const { client, manager, worker } = swarm;
  const image = await loadTestImage([manager, worker], {
    reference: "server:1",
    programs: [process.execPath],
  });
  await swarm.docker(
    ...["service", "create", "--detach", "--no-resolve-image", "--name", SERVICE],
    ...["--replicas", String(REPLICAS), "--restart-delay", RESTART_DELAY],
    ...["--constraint", `node.hostname==${worker.name}`, "--publish", `${PORT}:80`],
    ...[image, "node", "-e", SERVER],
  );
  await waitForRunning(swarm, SERVICE, REPLICAS);
  const connections = connectSteadily(client, manager.address);
  const times: number[] = [];
  for (let kill = 1; kill <= rounds * REPLICAS; kill += 1) {
    await waitForRunning(swarm, SERVICE, REPLICAS);
    await waitUntil("all connections to succeed", () => allSucceed(connections), {
      timeoutMs: TIMEOUT_MS,
    });
    const pid = await firstProcess(worker);
    const killedAt = Date.now();
    process.kill(pid, "SIGKILL");
    await sleep(WATCHED_MS + ANSWERS_MS);
    const began = (at: number): boolean => at >= killedAt && at < killedAt + WATCHED_MS;
    if (!connections.made.some(began)) throw new Error("no connection succeeded after the kill");
    const failed = connections.failed.filter(began);
    const tookMs = Math.max(killedAt, ...failed) - killedAt;
    times.push(tookMs);
    say(`task killed, ${kill}: ${failed.length} connections failed, the last after ${tookMs} ms`);
  }
  connections.process.kill();
  await removeService(swarm, SERVICE);
  return {
    rows: [row("task killed → last connection to it", times)],
    json: { taskKilledToLastFailedConnectionMs: { ...summary(times), all: times } },
  };
}

function connectSteadily(client: Host, address: string): Connections {
  const program = join(import.meta.dirname, "connect.ts");
  const [file, ...args] = client.command([process.execPath, program, address, String(PORT)]);
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "inherit"] });
  const connections: Connections = { failed: [], made: [], process: child };
  createInterface({ input: child.stdout }).on("line", (line) => {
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

/** Returns the first process of one of the service's running containers. */
async function firstProcess(host: Host): Promise<number> {
  const ids = await containersOf(host, SERVICE);
  const pids = await host.docker(["inspect", "--format", "{{.State.Pid}}", ...ids]);
  const pid = pids
    .split("\n")
    .map(Number)
    .find((number) => number > 0);
  if (pid === undefined) throw new Error(`no container of ${SERVICE} runs on ${host.name}`);
  return pid;
}
