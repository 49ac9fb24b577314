import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type HostSwarm } from "@waggle/local-swarm/testing";
import { messageOf } from "@waggle/node/internal";
import { createRandom, type Random } from "@waggle/simkit";
import { Alerts } from "./alerts.ts";
import { checkSwarm, checkWrites } from "./checks.ts";
import { checkStack } from "./data/checks.ts";
import { Stack } from "./data/stack.ts";
import { saveEvidence } from "./evidence.ts";
import { FAULTS } from "./faults.ts";
import { checkKeptLogs } from "./kept-logs.ts";
import { findNamespaces, recordHost } from "./leftovers.ts";
import { leave } from "./operator.ts";
import { playFaults } from "./round.ts";
import { refuse, Run } from "./run.ts";
import type { Cast, Fault } from "./scene.ts";
import { Journal } from "./standby/journal.ts";
import { createCampaignHosts, Swarm } from "./swarm.ts";
import { watchTraffic } from "./traffic.ts";
import { Users } from "./users.ts";

export interface CampaignOptions {
  readonly seed: number;
  /** No round begins after this time. */
  readonly minutes: number;
  readonly faults: readonly Fault[];
  /** Whether a sixth host runs the oldest supported release, at first as a worker. */
  readonly hasBaseline: boolean;
  /**
   * A manager and a worker get the Engine that is installed on the machine, and the other hosts the
   * first of the `PATH`.
   */
  readonly mixesEngines: boolean;
  /** Each fault gets one round, in their order, whatever time that takes. */
  readonly playsEachOnce: boolean;
}

/** Resolves to whether it found nothing. The hosts are removed in any case. */
export async function runCampaign(
  options: CampaignOptions,
  interrupted: AbortSignal,
): Promise<boolean> {
  const { seed, minutes, faults, hasBaseline, mixesEngines } = options;
  const count = hasBaseline ? 6 : 5;
  const run = new Run(await mkdtemp(join(tmpdir(), `waggle-soak-${seed}-`)), interrupted);
  const swarm = new Swarm(run);
  run.say(`hosts seed ${seed}: building the program, and starting ${count} hosts`);
  let servers: HostSwarm | undefined;
  try {
    servers = await createCampaignHosts(hasBaseline, mixesEngines);
    await reportEngines(run, servers, mixesEngines);
    await swarm.install(servers);
    await playRounds(swarm, servers, options);
  } catch (error) {
    run.fail(messageOf(error));
  }
  const { finding } = run;
  // Ctrl-C also ends the programs that this process runs, which may be noticed first.
  const hasFailed = finding !== undefined && !interrupted.aborted;
  if (hasFailed) {
    const only =
      faults.length < FAULTS.length ? ` --faults ${faults.map(({ name }) => name).join()}` : "";
    const old = hasBaseline ? " --baseline" : "";
    const mixed = mixesEngines ? " --mixed-engines" : "";
    run.say(`hosts seed ${seed} FAILED: ${finding}`);
    await saveEvidence(swarm);
    run.say(`logs: ${run.folder}`);
    const length = options.playsEachOnce ? "--once" : `--minutes ${minutes}`;
    run.say(`again: npm run soak -- --only hosts ${length} --seed ${seed}${only}${old}${mixed}`);
  }
  if (servers !== undefined) await removeHosts(swarm, servers);
  if (!hasFailed) await rm(run.folder, { recursive: true });
  return !hasFailed;
}

async function reportEngines(run: Run, { hosts }: HostSwarm, mustDiffer: boolean): Promise<void> {
  const engines = new Set<string>();
  for (const host of hosts.all) {
    const engine = await host.docker(["info", "--format={{.ServerVersion}} with {{.Driver}}"]);
    run.say(`${host.name} has Engine ${engine.trim()}`);
    engines.add(engine);
  }
  if (mustDiffer && engines.size === 1) {
    throw new Error("--mixed-engines needs the folder of another Engine first in the PATH");
  }
}

async function playRounds(
  swarm: Swarm,
  servers: HostSwarm,
  { seed, minutes, faults, playsEachOnce }: CampaignOptions,
): Promise<void> {
  const { run } = swarm;
  const random = createRandom(seed);
  const users = new Users(swarm);
  const stack = new Stack(swarm);
  const [journal, alerts] = [new Journal(swarm), new Alerts(swarm)];
  const records = await Promise.all(swarm.machines.map(recordHost));
  await run.all(swarm.machines.map((machine) => machine.start()));
  await servers.form();
  await users.deploy(random.fork("deploy"));
  await stack.create();
  await journal.create();
  await alerts.start();
  await checkSwarm(swarm, users);
  await checkStack(swarm, stack);
  await journal.check();
  const { database, deployments } = stack;
  let [rounds, isOver] = [0, false];
  const playAll = async (): Promise<void> => {
    do {
      const { confirmed, unconfirmed } = users.ledger;
      const writes = `${confirmed} confirmed, ${unconfirmed} not; ${database.rows.confirmed} rows`;
      run.say(`round ${++rounds} (writes so far: ${writes})`);
      await playRound(
        { swarm, users, stack, journal, alerts },
        playsEachOnce ? [faults[rounds - 1]!] : faults,
        random.fork(`round ${rounds}`),
      );
    } while (playsEachOnce ? rounds < faults.length : run.minutes < minutes);
    isOver = true;
  };
  await run.all([
    playAll(),
    database.write(() => isOver),
    database.watch(() => isOver),
    journal.watch(() => isOver),
    journal.watchData(() => isOver),
    stack.watchMigrations(() => isOver),
  ]);
  await run.until("the rows", () => database.checkRows());
  await alerts.checkAtRest();
  await checkKeptLogs(swarm);

  run.say("removing all objects, and leaving the swarm");
  await stack.remove();
  await journal.remove();
  await run.until("all objects to be removed", async () => {
    await checkWrites(swarm, users);
    await users.removeAll();
  });
  await checkSwarm(swarm, users);
  for (const machine of swarm.machines.toReversed()) await leave(swarm, machine, true);
  await run.until("nothing to be left on the hosts", async () => {
    const added = await Promise.all(records.map((findAdded) => findAdded()));
    refuse([...added.flat(), ...(await findNamespaces(swarm.taskIds))]);
  });
  for (const machine of swarm.machines) await machine.end("SIGTERM");
  run.signal.throwIfAborted();
  run.say(
    `hosts seed ${seed}: ${rounds} rounds, ${users.ledger.confirmed} confirmed writes, ${database.rows.confirmed} rows,` +
      ` ${deployments.count("deployed")} deployments and ${deployments.count("rolled back")} rollbacks, ${alerts.messages.size} messages, nothing found`,
  );
}

async function playRound(cast: Cast, faults: readonly Fault[], random: Random): Promise<void> {
  const { swarm, users, stack, journal } = cast;
  const { run } = swarm;
  let isChecked = false;
  const playAndCheck = async (): Promise<void> => {
    await playFaults(cast, faults, random.fork("faults"));
    const healedAt = run.minutes;
    await checkSwarm(swarm, users);
    await checkStack(swarm, stack);
    await journal.check();
    run.say(`  all checks passed ${Math.round((run.minutes - healedAt) * 60)} s after the faults`);
    isChecked = true;
  };
  await run.all([
    playAndCheck(),
    watchTraffic(swarm, users, random.fork("traffic"), () => isChecked),
  ]);
}

async function removeHosts({ machines }: Swarm, { hosts }: HostSwarm): Promise<void> {
  // A second Ctrl-C ends the programs that remove the hosts, but not this process, which then tries
  // again.
  await hosts.close().catch(() => hosts.close());
  for (const machine of machines) await machine.clearMemory();
}
