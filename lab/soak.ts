// `npm run soak`: runs the simulations with many seeds, or repeats one of them.
//   npm run soak -- --seeds 2000 [--first 1] [--jobs 2] [--coverage]
//     [--only raft|replica|operator|store-operator|start-store|leases|watches|gossip|swarm|
//             shortage|endpoints|sharing|history|fence|failover|backups]
//   npm run soak -- --only raft --replay 4711
// Without `--only`, all of these and the following run one after the other. These four run in
// separate processes:
//   storage      random crashes of the durable store on a simulated disk, by seeds
//   kill         real processes that are killed while they write, 200 rounds
//   cluster      a group of real processes that are killed, frozen and disconnected
//   gossip-fuzz  damaged packets and streams for the gossip decoders
//
//   npm run soak -- --only kill [--seeds 200]
//   npm run soak -- --only cluster [--seconds 60] [--first SEED]
//   npm run soak -- --only gossip-fuzz [--seconds 600] [--first SEED]
//
// The campaign on five hosts, and the recovery of real databases from standby copies and points in
// time, run only by name and have their own options:
//   npm run soak -- --only hosts [--minutes 20] [--seed SEED] [--faults kill,reboot]
//     [--without prune] [--once]
//   npm run soak -- --only copies [--count 100] [--databases postgres,mariadb]
//   npm run soak -- --only points [--count 50] [--databases postgres,sqlite-wal]
import { spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import type { SoakOrder, SoakReport } from "./soak/worker.ts";
import { type SimulationName, simulationNames, simulations } from "./soak/simulations.ts";
import { parseOrExit } from "./support/arguments.ts";

const ownNames = ["storage", "kill", "cluster", "gossip-fuzz"] as const;
const storeSoak = new URL("../packages/raft-storage/test/soak.ts", import.meta.url).pathname;
const clusterSoak = new URL("../packages/raft/test/soak.ts", import.meta.url).pathname;
const fuzzSoak = new URL("../packages/gossip-swim/test/soak.ts", import.meta.url).pathname;
const KILL_ROUNDS = "200";
const CLUSTER_SECONDS = "60";
const FUZZ_SECONDS = "600";

const only = [...simulationNames, ...ownNames].join("|");
const replayable = [...simulationNames, "storage"].join("|");
const usage = `usage: npm run soak -- [--seeds COUNT] [--first SEED] [--only ${only}]
                        [--swarm-seeds COUNT]     for swarm, if the others have another number
                        [--jobs COUNT] [--coverage] [--seconds SECONDS]     seconds are for cluster and gossip-fuzz
       npm run soak -- --only ${replayable} --replay SEED     prints every event of one seed
       npm run soak -- --only hosts [--minutes MINUTES] [--seed SEED] [--faults NAME,…] [--without NAME,…] [--baseline] [--mixed-engines] [--once]
       npm run soak -- --only copies|points [--count COUNT] [--databases NAME,…]`;

/** Seeds that a worker gets at a time. They take a few seconds. */
const SEEDS_PER_ORDER = 20;
/** Failures that are printed. All are counted. */
const FAILURES_SHOWN = 20;

interface Options {
  readonly seeds: number;
  readonly swarmSeeds: number;
  readonly first: number;
  readonly only: readonly SimulationName[];
  readonly own: readonly (typeof ownNames)[number][];
  readonly killRounds: number;
  readonly clusterSeconds: number;
  readonly fuzzSeconds: number;
  readonly jobs: number;
  readonly coverage: boolean;
  readonly replay: number | undefined;
}

function wholeNumber(text: string, flag: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new RangeError(`${flag} takes a whole number`);
  return Number(text);
}

function parse(): Options {
  const { values } = parseArgs({
    options: {
      seeds: { type: "string" },
      "swarm-seeds": { type: "string" },
      first: { type: "string", default: "1" },
      only: { type: "string" },
      jobs: { type: "string", default: String(availableParallelism()) },
      coverage: { type: "boolean", default: false },
      replay: { type: "string" },
      seconds: { type: "string" },
    },
  });
  const chosen = simulationNames.filter(
    (name) => values.only === undefined || values.only === name,
  );
  const own = ownNames.filter((name) => values.only === undefined || values.only === name);
  if (chosen.length + own.length === 0) throw new RangeError(`--only takes one of ${only}`);
  const isReplayable = chosen.length === 1 || values.only === "storage";
  if (values.replay !== undefined && !isReplayable) {
    throw new RangeError(`--replay needs --only ${replayable}`);
  }
  const seeds = wholeNumber(values.seeds ?? "1000", "--seeds");
  return {
    seeds,
    swarmSeeds: wholeNumber(values["swarm-seeds"] ?? String(seeds), "--swarm-seeds"),
    killRounds: wholeNumber(values.seeds ?? KILL_ROUNDS, "--seeds"),
    first: wholeNumber(values.first, "--first"),
    only: chosen,
    own,
    clusterSeconds: Math.max(1, wholeNumber(values.seconds ?? CLUSTER_SECONDS, "--seconds")),
    fuzzSeconds: Math.max(1, wholeNumber(values.seconds ?? FUZZ_SECONDS, "--seconds")),
    jobs: Math.max(1, wholeNumber(values.jobs, "--jobs")),
    coverage: values.coverage,
    replay: values.replay === undefined ? undefined : wholeNumber(values.replay, "--replay"),
  };
}

async function replay(name: SimulationName, seed: number): Promise<boolean> {
  for (const line of await simulations[name].trace(seed)) console.log(line);
  const outcome = await simulations[name].run(seed);
  console.log(
    outcome.ok ? `${name} seed ${seed}: ok` : `${name} seed ${seed}: ${outcome.violation}`,
  );
  return outcome.ok;
}

/** All simulations share the workers, because each new one needs seconds to load them. */
const workers: Worker[] = [];

/** Distributes the seeds to the workers. Calls `onReport` for each result. */
async function runAll(
  name: SimulationName,
  { seeds, first, jobs }: Options,
  onReport: (report: SoakReport) => void,
): Promise<void> {
  let next = first;
  const end = first + seeds;
  const work = async (job: number): Promise<void> => {
    const worker = (workers[job] ??= new Worker(new URL("./soak/worker.ts", import.meta.url)));
    while (next < end) {
      const count = Math.min(SEEDS_PER_ORDER, end - next);
      const order: SoakOrder = { name, first: next, count };
      next += count;
      const report = new Promise<SoakReport>((resolve, reject) => {
        worker.once("message", resolve);
        worker.once("error", reject);
      });
      worker.postMessage(order);
      onReport(await report);
      worker.removeAllListeners("error");
    }
  };
  await Promise.all(Array.from({ length: jobs }, (_, job) => work(job)));
}

/**
 * Runs one simulation with all seeds and prints the results. Returns the number of failed seeds.
 */
async function soak(name: SimulationName, options: Options): Promise<number> {
  const startedAt = performance.now();
  let shownAt = startedAt;
  let done = 0;
  let failed = 0;
  const coverage = new Map<string, number>();
  await runAll(name, options, (report) => {
    done += report.count;
    for (const { seed, violation } of report.failures) {
      if ((failed += 1) > FAILURES_SHOWN) continue;
      console.log(`${name} seed ${seed}: ${violation}`);
      console.log(`  replay: npm run soak -- --only ${name} --replay ${seed}`);
    }
    for (const [what, by] of report.coverage) coverage.set(what, (coverage.get(what) ?? 0) + by);
    if (performance.now() - shownAt < 2_000) return;
    shownAt = performance.now();
    console.log(`${name}: ${done} of ${options.seeds} seeds, ${failed} failed`);
  });
  if (options.coverage) {
    for (const [what, by] of [...coverage].sort(([a], [b]) => (a < b ? -1 : 1))) {
      console.log(`${String(by).padStart(10)}  ${what}`);
    }
  }
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  console.log(`${name}: ${done - failed} seeds passed, ${failed} failed, ${seconds} s`);
  return failed;
}

/** Runs a soak that is a separate program. Resolves to the number of failures: 0 or 1. */
async function runOwn(program: string, ...args: readonly (string | number)[]): Promise<number> {
  const given = ["--conditions=@waggle/source", program, ...args.map(String)];
  const child = spawn(process.execPath, given, { stdio: "inherit" });
  // A terminal sends signals to the whole process group, a supervisor only to this process. The
  // program then cleans up.
  const onTerm = (): void => void child.kill("SIGTERM");
  const onInterrupt = (): void => undefined;
  process.on("SIGTERM", onTerm).on("SIGINT", onInterrupt);
  const status = await new Promise<number>((resolve) => {
    child.once("exit", (code) => resolve(code ?? 130));
  });
  process.off("SIGTERM", onTerm).off("SIGINT", onInterrupt);
  // If the user ends one soak, the others do not start either.
  if (status > 128) process.exit(status);
  return status === 0 ? 0 : 1;
}

function soakOwn(name: (typeof ownNames)[number], options: Options): Promise<number> {
  const { first, seeds, killRounds, clusterSeconds, fuzzSeconds } = options;
  switch (name) {
    case "storage":
      return runOwn(storeSoak, name, seeds, first);
    case "kill":
      return runOwn(storeSoak, name, killRounds, first);
    case "cluster":
      return runOwn(clusterSoak, clusterSeconds, first);
    case "gossip-fuzz":
      return runOwn(fuzzSoak, fuzzSeconds, first);
  }
}

const named = parseArgs({ options: { only: { type: "string" } }, strict: false }).values.only;
if (named === "hosts" || named === "copies" || named === "points") {
  const script = named === "hosts" ? "./soak-hosts.ts" : "./soak-copies.ts";
  const file = new URL(script, import.meta.url).pathname;
  process.exit(await runOwn(file, ...process.argv.slice(2)));
}
const options = parseOrExit(usage, parse);
if (options.replay !== undefined) {
  const [name] = options.only;
  if (name === undefined) process.exit(await runOwn(storeSoak, "storage", 1, options.replay));
  process.exit((await replay(name, options.replay)) ? 0 : 1);
}
let failed = 0;
for (const name of options.only) {
  const seeds = name === "swarm" ? options.swarmSeeds : options.seeds;
  failed += await soak(name, { ...options, seeds });
}
await Promise.all(workers.map((worker) => worker.terminate()));
for (const name of options.own) failed += await soakOwn(name, options);
process.exitCode = failed === 0 ? 0 : 1;
