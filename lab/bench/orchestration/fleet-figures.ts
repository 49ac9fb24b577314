import { spawn } from "node:child_process";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { type LocalNode, processSpec, type TestSwarm } from "@waggle/local-swarm/testing";
import { seconds } from "../figures.ts";
import { startManagers, termOf } from "./managers.ts";
import { type Connection, openConnection } from "./requests.ts";
import { costOf, type StepCost } from "./steps.ts";

/** Times in milliseconds. */
export interface FleetFigures {
  readonly agents: number;
  readonly tasks: number;
  readonly steps: Readonly<Record<"joining" | "starting" | "writing" | "takingOver", StepCost>>;
  /** The slowest of many writes while nothing else happens, except snapshots. */
  readonly slowestWriteMs: number;
  /** From `kill -9` of the leader until another manager accepts a write. */
  readonly nextWriteMs: number;
  /** Tasks that were created after the leader was killed. */
  readonly newTasks: number;
  /**
   * Sessions that agents opened in that time. About a third of the agents lost theirs with the
   * leader.
   */
  readonly newSessions: number;
  /** Elections before the leader was killed. */
  readonly elections: number;
}

export interface FleetLoad {
  readonly tasks: number;
  /** Writes before the leader is killed. Managers make a snapshot after every 10,000. */
  readonly writes: number;
  /** How long the swarm is watched after that. */
  readonly watchMs: number;
  readonly say: (text: string) => void;
}

type Growth = Pick<FleetLoad, "tasks" | "say">;

/** The steps that make the swarm large. */
export type GrowthCost = Pick<FleetFigures["steps"], "joining" | "starting">;

/** The process of the agents. */
export interface Fleet extends Disposable {
  readonly pid: number;
  /** Resolves when all agents have joined and have a session. */
  join(): Promise<unknown>;
  sessions(): Promise<number>;
}

const TASKS_PER_SERVICE = 1_000;
/**
 * The agents share one event loop. With more work, they answer so late that the managers end their
 * sessions.
 */
const STARTING_TASKS_MAX = 10_000;
const WRITERS = 16;
const POLL_MS = 500;
const STALL_MS = 30_000;

interface ListedService {
  readonly ServiceStatus: { readonly RunningTasks: number };
}

/** Kills the leader of three managers that have many agents and tasks. */
export async function measureFleetOf(
  agents: number,
  { tasks, writes, watchMs, say }: FleetLoad,
): Promise<FleetFigures> {
  await using swarm = await startManagers();
  const leader = await swarm.leader();
  const term = await termOf(leader);
  using fleet = await prepareFleet(swarm, agents);
  const others = (than: LocalNode) => swarm.managers.filter((manager) => manager !== than);
  const all = { managers: [leader, ...others(leader)], agentsPid: fleet.pid };
  const { joining, starting } = await grow(swarm, fleet, { tasks, say });
  let slowestWriteMs = 0;
  const writing = await costOf(all, async () => {
    slowestWriteMs = await slowestWrite(leader.socketPath, writes);
  });
  const known = new Set(await taskIds(leader.socketPath));
  const elections = (await termOf(leader)) - term;
  const sessions = await fleet.sessions();
  const victim = await swarm.leader();
  const managers = others(victim);
  const { socketPath } = managers[0]!;
  let nextWriteMs = 0;
  const takingOver = await costOf({ ...all, managers }, async () => {
    victim.signal("SIGKILL");
    const connection = openConnection(socketPath);
    nextWriteMs = await untilWritten(connection, "after");
    connection.close();
    say(`leader killed, next write after ${seconds(nextWriteMs)}`);
    await sleep(watchMs);
  });
  const newSessions = (await fleet.sessions()) - sessions;
  const newTasks = (await taskIds(socketPath)).filter((id) => !known.has(id)).length;
  const steps = { joining, starting, writing, takingOver };
  return { agents, tasks, steps, slowestWriteMs, nextWriteMs, newTasks, newSessions, elections };
}

/** Measures only the joins and the start of the tasks, with managers of the program in `file`. */
export async function measureGrowth(
  file: string,
  agents: number,
  load: Growth,
): Promise<GrowthCost> {
  await using swarm = await startManagers(file);
  using fleet = await prepareFleet(swarm, agents);
  return await grow(swarm, fleet, load);
}

async function grow(swarm: TestSwarm, fleet: Fleet, { tasks, say }: Growth): Promise<GrowthCost> {
  const leader = await swarm.leader();
  const followers = swarm.managers.filter((manager) => manager !== leader);
  const all = { managers: [leader, ...followers], agentsPid: fleet.pid };
  const joining = await costOf(all, () => fleet.join());
  say(`all agents joined after ${seconds(joining.elapsedMs)}`);
  const starting = await costOf(all, () => runTasks(leader.socketPath, tasks));
  say(`all tasks run after ${seconds(starting.elapsedMs)}`);
  return { joining, starting };
}

/** Resolves when all agents have joined. */
export async function startFleet(swarm: TestSwarm, agents: number): Promise<Fleet> {
  const fleet = await prepareFleet(swarm, agents);
  await fleet.join();
  return fleet;
}

/** Resolves when the process of the agents has loaded its code. */
async function prepareFleet(swarm: TestSwarm, agents: number): Promise<Fleet> {
  const { client } = await swarm.leader();
  const { JoinTokens: tokens } = await client.swarm.inspect();
  const { Swarm: info } = await client.info();
  const address = info.RemoteManagers?.[0]?.Addr ?? info.NodeAddr;
  const program = resolve(import.meta.dirname, "agent-fleet.ts");
  // Thousands of agents share one heap. In a small young generation, their short-lived objects
  // would be copied often. Without the last flag, V8 collects the whole heap after each 64 MB of
  // buffers.
  const flags = [
    "--conditions=@waggle/source",
    "--min-semi-space-size=128",
    "--max-semi-space-size=128",
    "--external-memory-accounted-in-global-limit",
  ];
  const options = [...flags, program, tokens.Worker, address, String(agents)];
  const fleet = spawn(process.execPath, options, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: fleet.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error("the process of the agents has ended");
    return line.value;
  };
  const ask = (): Promise<string> => {
    fleet.stdin.write("\n");
    return nextLine();
  };
  await nextLine();
  return {
    pid: fleet.pid!,
    join: ask,
    sessions: async () => Number(await ask()),
    [Symbol.dispose]: () => fleet.kill("SIGKILL"),
  };
}

async function runTasks(socketPath: string, tasks: number): Promise<void> {
  const connection = openConnection(socketPath);
  // The managers run no tasks: only the agents' ones are simulated.
  const constraint = ["node.role == worker"];
  let made = 0;
  let most = { count: 0, sinceMs: performance.now() };
  while (most.count < tasks) {
    while (made < Math.min(tasks, most.count + STARTING_TASKS_MAX)) {
      const replicas = Math.min(TASKS_PER_SERVICE, tasks - made);
      const spec = processSpec(`s${made}`, ["sleep"], { replicas, constraint });
      await connection.send("POST", "/services/create", spec);
      made += replicas;
    }
    await sleep(POLL_MS);
    const path = "/services?status=true";
    const services = await connection.send<readonly ListedService[]>("GET", path);
    const count = services.reduce((sum, { ServiceStatus: status }) => sum + status.RunningTasks, 0);
    if (count > most.count) most = { count, sinceMs: performance.now() };
    else if (performance.now() - most.sinceMs > STALL_MS) {
      throw new Error(`only ${count} of ${tasks} tasks run; the machine may be overloaded`);
    }
  }
  connection.close();
}

async function slowestWrite(socketPath: string, writes: number): Promise<number> {
  let slowestMs = 0;
  let count = 0;
  const write = async (): Promise<void> => {
    const connection = openConnection(socketPath);
    while (count < writes) {
      const writeMs = await untilWritten(connection, `slowest-${count++}`);
      slowestMs = Math.max(slowestMs, writeMs);
    }
    connection.close();
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  return slowestMs;
}

/** Tries again after an error, as in an election. Returns the time of all attempts. */
async function untilWritten(connection: Connection, name: string): Promise<number> {
  const startedAtMs = performance.now();
  for (let attempt = 0; ; attempt += 1) {
    try {
      await connection.send("POST", "/configs/create", {
        Name: `${name}.${attempt}`,
        Data: "YQ==",
      });
      return performance.now() - startedAtMs;
    } catch (error) {
      if (performance.now() - startedAtMs > STALL_MS) throw error;
      await sleep(10);
    }
  }
}

async function taskIds(socketPath: string): Promise<readonly string[]> {
  const connection = openConnection(socketPath);
  const tasks = await connection.send<readonly { readonly ID: string }[]>("GET", "/tasks");
  connection.close();
  return tasks.map(({ ID }) => ID);
}
