import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import { messageOf } from "@waggle/node/internal";
import { missingForHosts } from "@waggle/test-hosts";
import type { PartOptions, Report } from "./figures.ts";
import { type Costs, sum } from "./thousand/cost.ts";
import { killLeader, restartManagers } from "./thousand/fail-managers.ts";
import { availableMemory, guard } from "./thousand/guard.ts";
import { startLargeService, startWeb, updateServices } from "./thousand/services.ts";
import { Steps, type Work } from "./thousand/steps.ts";
import { CrowdedSwarm } from "./thousand/swarm.ts";
import { watchDowns } from "./watch-downs.ts";
import { takeNotes } from "./workers/notes.ts";
import { MANAGERS, WAIT } from "./workers/watched-swarm.ts";

/** A node that has missed a rumour learns of it at its next sync, which can be minutes away. */
const GOSSIP_WAIT_MS = 120_000;

interface Script {
  readonly swarm: CrowdedSwarm;
  readonly steps: Steps;
  /** Runs a step, and notes the false verdicts and elections so far. */
  readonly step: (name: string, work: Work) => Promise<Costs>;
  readonly replicas: number;
}

export function missingForThousand({ hasNetworks = false }: PartOptions): string | undefined {
  const programs = {
    ...{ curl: "curl", ss: "iproute2" },
    ...(hasNetworks && { nft: "nftables", conntrack: "conntrack" }),
  };
  return missingForHosts({ engines: hasNetworks, programs });
}

/**
 * Whole nodes, many in each process, join, start all their tasks at once, rest, and lose some of
 * their number. Then the managers fail. With networks, a rolling update follows the rest.
 */
export function measureThousand(options: PartOptions): Promise<Report> {
  const { killed = Math.ceil(workerCount(options) / 10) } = options;
  return measure("thousand", { ...options, killed }, runSteps);
}

/** The same nodes join and start their tasks. Then all managers restart several times. */
export function measureRestarts(options: PartOptions): Promise<Report> {
  return measure("restarts", { ...options, killed: 0, hasNetworks: false }, runRestarts);
}

function workerCount({ agents, isQuick }: PartOptions): number {
  return agents ?? (isQuick ? 20 : 1_000);
}

async function measure(
  part: string,
  options: PartOptions & { readonly killed: number },
  run: typeof runSteps,
): Promise<Report> {
  const workers = workerCount(options);
  const { killed, computing = workers, hasNetworks = false, say } = options;
  await using opened = new AsyncDisposableStack();
  say(`starting ${MANAGERS} managers and ${workers} workers`);
  const swarm = await CrowdedSwarm.start({ workers, killed, hasNetworks, computing }, opened);
  const { figures, rows, note } = takeNotes(say);
  await Promise.race([run(swarm, new Steps(swarm, note), options), guard(swarm, opened)]);
  const title = `${workers} whole nodes${hasNetworks ? " with networks" : ""}:`;
  return { rows: [title, ...rows], json: { [part]: figures } };
}

async function runRestarts(swarm: CrowdedSwarm, steps: Steps, options: PartOptions): Promise<void> {
  const { say, isQuick, replicas = swarm.living.length, restarts = 3, stolenPercent = 0 } = options;
  const { restSeconds = isQuick ? 1 : 20 } = options;
  await swarm.join(say);
  await swarm.runService(replicas, replicas);
  await steps.run("rest", () => sleep(restSeconds * 1_000));
  for (const percent of new Set([0, stolenPercent])) {
    await restartManagers({ swarm, steps, restSeconds, stolenPercent: percent }, restarts);
  }
}

async function runSteps(swarm: CrowdedSwarm, steps: Steps, options: PartOptions): Promise<void> {
  const { isQuick, hasNetworks = false, say, restSeconds = isQuick ? 10 : 600 } = options;
  const workers = swarm.living.length - swarm.wholeHosts.length;
  const { replicas = workers } = options;
  const downs = watchDowns(swarm.api);
  const firstTerm = await swarm.term();
  let killed = 0;
  const step: Script["step"] = async (name, work) => {
    const costs = await steps.run(name, work);
    const metric = await swarm.metrics();
    const dead = Math.max(...metric("swim_failed_total")) - killed;
    const verdicts = `${dead} dead in gossip, ${downs() - killed} down`;
    const accused = sum(metric("swim_accused_total"));
    steps.note(`${name}: false verdicts so far`, `${verdicts}; ${accused} accusations`);
    steps.note(`${name}: elections so far`, String((await swarm.term()) - firstTerm));
    return costs;
  };

  const noteMissed = (error: unknown): void =>
    steps.note(`missed: ${messageOf(error)}`, "the run continues");
  if (hasNetworks) steps.takeTallies = await startWeb(swarm);
  await step("join", async (reached) => {
    await swarm.join((text) => say(`${text}; ${availableMemory()}`));
    reached("all are ready");
    await swarm
      .untilKnown("alive", MANAGERS + swarm.living.length, GOSSIP_WAIT_MS)
      .then(() => reached("all know each other"), noteMissed);
    await swarm.untilQuiet();
  });
  steps.note("join: failed attempts", String(swarm.joinAttempts - workers));
  await step("service", async (reached) => {
    await (hasNetworks ? startLargeService(swarm, replicas) : swarm.runService(replicas, replicas));
    reached("all replicas run");
    await swarm.untilQuiet();
  });
  const atRest = await step("rest", () => sleep(restSeconds * 1_000));
  if (hasNetworks) await update({ swarm, steps, step, replicas }, atRest);

  const downsBefore = downs();
  killed = await swarm.kill();
  await step(`${killed} are killed`, async (reached) => {
    const replace = async (): Promise<void> => {
      // Lists of all nodes and tasks would take the CPU that gossip needs.
      await waitUntil("the verdicts", () => downs() >= downsBefore + killed || undefined, WAIT);
      await swarm.untilReady();
      reached("all are down");
      await swarm.untilRunning(replicas);
      reached("all replicas run again");
    };
    const known = swarm
      .untilKnown("dead", killed, GOSSIP_WAIT_MS)
      .then(() => reached("all nodes know it"), noteMissed);
    await Promise.all([replace(), known]);
    await swarm.untilQuiet();
  });
  const failures = { swarm, steps, restSeconds, stolenPercent: options.stolenPercent ?? 0 };
  await killLeader(failures);
  await restartManagers(failures, options.restarts ?? 1);
}

async function update({ swarm, steps, step, replicas }: Script, atRest: Costs): Promise<void> {
  const before = await swarm.sentInSessions();
  let replaced = replicas;
  const costs = await step("update", async (reached) => {
    replaced += await updateServices(swarm, () => reached("all replicas are new"));
    await swarm.untilQuiet();
  });
  const errors = (await swarm.api.tasks.list(WAIT)).flatMap(({ Status }) => Status.Err ?? []);
  steps.note("update: failed tasks", [errors.length, ...new Set(errors)].join("; "));
  const note = (what: string, figure: string): void =>
    steps.note(`one of ${replaced} replaced tasks: ${what}`, figure);
  for (const [who, { cpuMs, elapsedMs }] of Object.entries(costs)) {
    const restMs = (atRest[who]!.cpuMs / atRest[who]!.elapsedMs) * elapsedMs;
    const [all, extra] = [cpuMs / replaced, (cpuMs - restMs) / replaced];
    note(who, `${all.toFixed(2)} ms of CPU, ${extra.toFixed(2)} ms more than at rest`);
  }
  const after = await swarm.sentInSessions();
  const sent = (unit: keyof typeof after): number =>
    (sum(after[unit]) - sum(before[unit])) / after[unit].length / replaced;
  note(
    "sent to each worker",
    `${sent("bytes").toFixed(0)} B, ${sent("packets").toFixed(2)} packets`,
  );
}
