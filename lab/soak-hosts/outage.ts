import type { Random } from "@waggle/simkit";
import { checkSwarm } from "./checks.ts";
import type { Machine } from "./machine.ts";
import { findReplicas, type Replica } from "./replicas.ts";
import { refuse } from "./run.ts";
import type { Scene } from "./scene.ts";
import type { Swarm } from "./swarm.ts";
import { checkTraffic } from "./traffic.ts";

/**
 * The faults of workers begin within this time, so some come before the workers know that they are
 * alone.
 */
const SPREAD_MS = 20_000;
const KILLS_MAX = 3;

/** All managers are off, while tasks are killed and workers restart or reboot. */
export async function playOutage({ swarm, users, random, hold }: Scene): Promise<void> {
  const { run, managers } = swarm;
  const workers = swarm.machines.filter(({ role }) => role === "worker");
  const replicasOn = (machines: readonly Machine[]): Replica[] =>
    findReplicas().filter(({ hostName }) => machines.some(({ name }) => name === hostName));
  const isSingle = await findSingleReplicas(swarm);
  const before = replicasOn(workers);
  await run.all(
    managers.map((each) => (random.chance(0.5) ? each.powerOff() : each.end("SIGKILL"))),
  );

  const waiting = new Set<string>();
  await run.all(
    workers.map(async (machine) => {
      const own = random.fork(machine.name);
      await run.sleep(own.range(0, SPREAD_MS));
      const killable = own.shuffle(replicasOn([machine]).filter((each) => !isSingle(each)));
      for (const { pid, service, taskId } of killable.slice(0, 1 + own.integer(KILLS_MAX))) {
        run.say(`    killing task ${taskId} of ${service} on ${machine.name}`);
        process.kill(pid, "SIGKILL");
      }
      if ((await interrupt(swarm, machine, own)) !== "reboot") return;
      for (const replica of before) {
        if (replica.hostName === machine.name && isSingle(replica)) waiting.add(replica.taskId);
      }
    }),
  );
  const wanted = before.filter(({ taskId }) => !waiting.has(taskId));
  const faultsEndedAt = run.minutes;
  await run.until("the workers to serve without managers", async () => {
    for (const machine of workers) {
      if ((await machine.info()).AloneSince === undefined) refuse([`${machine.name} is not alone`]);
    }
    refuse(compare(wanted, replicasOn(workers), ({ taskId }) => `task ${taskId}`));
    const services = new Set(wanted.map(({ service }) => service));
    await checkTraffic(swarm, users, { machines: workers, services });
  });
  const seconds = Math.round((run.minutes - faultsEndedAt) * 60);
  run.say(`    ${wanted.length} tasks serve without managers, ${seconds} s after the last fault`);

  const healthy = replicasOn(workers);
  await hold();
  await run.all(managers.map((each) => (each.hasPower ? each.start() : each.powerOn())));
  await checkSwarm(swarm, users);
  const kept = replicasOn(workers).filter(({ taskId }) =>
    wanted.some((one) => one.taskId === taskId),
  );
  refuse(compare(healthy, kept, ({ taskId, pid }) => `the healthy task ${taskId} with pid ${pid}`));
}

/** After a reboot, the only replica of a service must wait for the managers. */
async function findSingleReplicas(swarm: Swarm): Promise<(replica: Replica) => boolean> {
  const services = await swarm.run.until("the services", () =>
    swarm.ask((client) => client.services.list()),
  );
  const single = services.filter(({ Spec: spec }) => spec.Mode.Replicated?.Replicas === 1);
  return ({ service }) => single.some(({ Spec: spec }) => spec.Name === service);
}

async function interrupt({ run }: Swarm, machine: Machine, random: Random): Promise<string> {
  const how = random.pick(["none", "SIGTERM", "SIGKILL", "reboot", "reboot"] as const);
  if (how === "none") return how;
  await run.sleep(random.range(0, SPREAD_MS / 2));
  run.say(`    ${how}: ${machine.name}`);
  await (how === "reboot" ? machine.powerOff() : machine.end(how));
  await run.sleep(random.range(0, SPREAD_MS / 2));
  await (how === "reboot" ? machine.powerOn() : machine.start());
  return how;
}

function compare(
  wanted: readonly Replica[],
  found: readonly Replica[],
  describe: (replica: Replica) => string,
): string[] {
  const lacking = (some: readonly Replica[], others: readonly Replica[], what: string): string[] =>
    some
      .filter((one) => !others.some((other) => describe(other) === describe(one)))
      .map((one) => `${describe(one)} of ${one.service} on ${one.hostName} ${what}`);
  return [...lacking(wanted, found, "does not run"), ...lacking(found, wanted, "should not run")];
}
