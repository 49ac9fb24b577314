import type { Random } from "@waggle/simkit";
import type { Task } from "@waggle/swarm-state";
import { localVolumesOf } from "@waggle/swarm-state/internal";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";

const FAULTS = 6;
/** Enough to be alone, and for the restart delay. */
const RECOVERY_MS = 25_000;

export interface OutageOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly count: (what: string) => void;
  readonly fail: (text: string) => void;
}

/**
 * Switches off all managers of a healthy swarm, while tasks crash and workers restart or reboot.
 * Checks which tasks return, and resolves with the ids of those that run.
 */
export async function runWithoutManagers(options: OutageOptions): Promise<string[]> {
  const { swarm, random, count, fail } = options;
  const workers = swarm.hosts.filter(({ member, manager }) => member && manager === undefined);
  if (workers.length === 0) return [];
  const stopped = new Set<SimulatedHost>();
  const rebooted = new Set<SimulatedHost>();
  const tasksOf = (host: SimulatedHost): Task[] =>
    host.member!.agent.tasks().filter(({ jobIteration }) => jobIteration === undefined);
  const runs = (host: SimulatedHost, { id }: Task) => host.tasks.running().includes(id);
  const before = workers.map((host) => tasksOf(host).filter((task) => runs(host, task)));
  for (const host of swarm.hosts) if (!workers.includes(host)) host.crash("power");
  for (let fault = 0; fault < FAULTS; fault++) {
    await swarm.advance(random.range(0, 5_000));
    const host = random.pick(workers);
    const kind = random.pick(["task", "task", "task", "stop", "process", "power"] as const);
    count(`without managers: ${kind === "stop" ? "a restart" : `loss of a ${kind}`}`);
    if (kind === "task") host.tasks.kill(random.pick([...host.tasks.running(), ""]));
    else {
      host.resumeTasks = random.pick(["none", "safe", "all"] as const);
      if (kind === "stop") await swarm.settle(host.stop());
      else host.crash(kind);
      stopped.add(host);
      if (kind === "power") rebooted.add(host);
      await swarm.settle(host.start());
    }
  }
  await swarm.advance(RECOVERY_MS);
  for (const [at, host] of workers.entries()) {
    for (const task of before[at]!) {
      if (!mustRun(task, host, stopped.has(host), rebooted.has(host)) || runs(host, task)) continue;
      const why = tasksOf(host).find(({ id }) => id === task.id)?.status.message ?? "no record";
      fail(`without managers, task ${task.id} did not return: ${why}`);
    }
  }
  return workers.flatMap((host) => tasksOf(host).flatMap((t) => (runs(host, t) ? [t.id] : [])));
}

/** False if it depends on the order of the faults, or on the restart policy. */
function mustRun(
  task: Task,
  { resumeTasks, tables }: SimulatedHost,
  wasStopped: boolean,
  wasRebooted: boolean,
): boolean {
  const { restart, container } = task.spec;
  if (restart.condition === "none" || restart.maxAttempts > 0) return false;
  // Secrets, and the key of encrypted networks, were in memory.
  const isEncrypted = task.addresses?.some(
    ({ networkId }) => tables.networks.get(networkId)?.encrypted,
  );
  if (wasRebooted && (resumeTasks === "none" || container.secrets?.length || isEncrypted)) {
    return false;
  }
  const mayRunTwice =
    task.slot === 0 || (task.isOneOfMany === true && localVolumesOf(task).length === 0);
  return mayRunTwice || resumeTasks === "all" || !wasStopped;
}
