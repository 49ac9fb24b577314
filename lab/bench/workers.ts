import { setTimeout as sleep } from "node:timers/promises";
import { type Host, missingForHosts } from "@waggle/test-hosts";
import { median, type PartOptions, type Report, seconds } from "./figures.ts";
import { type IdleCost, idleCosts } from "./idle/cost.ts";
import { watchDowns } from "./watch-downs.ts";
import { takeNotes } from "./workers/notes.ts";
import { SerfCluster } from "./workers/serf.ts";
import { LargeSwarm } from "./workers/swarm.ts";
import { MANAGERS } from "./workers/watched-swarm.ts";

const TASKS_AT_ONCE = 10;

/** What happens to both kinds of nodes. */
interface Script {
  readonly killed: number;
  readonly restSeconds: number;
  readonly note: (what: string, figure: string) => void;
}

export function missingForWorkers(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl", serf: "serf" } });
}

/**
 * Real workers join, run a service, rest, and lose a tenth of their number. Then as many Serf
 * agents do that, without the service.
 */
export async function measureWorkers(options: PartOptions): Promise<Report> {
  const { agents, isQuick, say, restSeconds = isQuick ? 30 : 120 } = options;
  const count = agents ?? (isQuick ? 10 : 200);
  await using opened = new AsyncDisposableStack();
  say(`starting ${MANAGERS} managers and ${count} workers`);
  const swarm = await LargeSwarm.start(count, opened);
  const { machines } = swarm;
  const { figures, rows, note } = takeNotes(say);
  const script = { killed: options.killed ?? Math.ceil(count / 10), restSeconds };
  await runWorkers(swarm, say, { ...script, note });
  for (const { node } of swarm.machines) node.signal("SIGKILL");
  const hosts = machines.map(({ host }) => host);
  await Promise.all(hosts.slice(-script.killed).map((host) => host.reconnect()));
  say(`starting ${hosts.length} Serf agents`);
  try {
    await runSerf(hosts, { ...script, note: (what, text) => note(`Serf: ${what}`, text) });
  } catch (error) {
    note("Serf: did not finish", String(error));
  }
  return { rows: [`${count} real workers:`, ...rows], json: { workers: figures } };
}

async function runWorkers(swarm: LargeSwarm, say: PartOptions["say"], script: Script) {
  const { killed, note } = script;
  const count = swarm.workers.length;
  const downs = watchDowns(swarm.api);
  const firstTerm = await swarm.term();
  const noteFaults = async (when: string, dead = 0): Promise<void> => {
    const metric = await swarm.metrics();
    const inGossip = faultsOf(metric("swim_failed_total"), metric("swim_accused_total"), dead);
    note(`false verdicts until ${when}`, `${inGossip}, ${downs() - dead} down`);
  };
  let noteTime = stopwatch(script);
  await noteTime("all have joined and are ready", swarm.join(say));
  note("joins that were repeated", String(swarm.joinAttempts - count));
  await noteTime("all know each other by gossip", swarm.untilKnown("alive", MANAGERS + count));
  await noteFaults("all have joined");
  await stopwatch(script)("a replica runs on each", swarm.runService(TASKS_AT_ONCE));
  const pids = swarm.workers.map(({ node }) => node.pid!);
  await rest(pids, script);
  await noteFaults("the end of the rest");

  noteTime = stopwatch(script);
  await swarm.kill(killed);
  await Promise.all([
    noteTime(`${killed} are killed → all are down`, swarm.untilReady()),
    noteTime(`${killed} are killed → all know it`, swarm.untilKnown("dead", killed)),
    noteTime(`${killed} are killed → all replicas run again`, swarm.untilRunning(count)),
  ]);
  await noteFaults("the end", killed);
  note("elections", String((await swarm.term()) - firstTerm));
}

async function runSerf(hosts: readonly Host[], script: Script) {
  const { killed, note } = script;
  using serf = new SerfCluster(hosts.slice(0, MANAGERS));
  const joining = hosts.slice(MANAGERS);
  const noteFaults = (when: string, dead = 0): void =>
    note(
      `false verdicts until ${when}`,
      faultsOf(serf.counts("verdicts"), serf.counts("accusations"), dead),
    );
  await serf.join(joining);
  noteFaults("all have joined");
  const pids = joining.map((host) => serf.pidOn(host));
  await rest(pids, script);
  noteFaults("the end of the rest");

  const noteTime = stopwatch(script);
  await Promise.all(hosts.slice(-killed).map((host) => host.cutOff()));
  for (const host of hosts.slice(-killed)) serf.kill(host);
  await noteTime(`${killed} are killed → all know it`, serf.untilKnown("dead", killed));
  noteFaults("the end", killed);
}

/** The function waits for some work, and notes the time since this call. */
function stopwatch({ note }: Script) {
  const startedMs = performance.now();
  return async <T>(what: string, work: Promise<T>): Promise<T> => {
    const result = await work;
    note(what, seconds(performance.now() - startedMs));
    return result;
  };
}

async function rest(pids: readonly number[], { restSeconds, note }: Script): Promise<void> {
  // The nodes pass on their last news, and collect the garbage of their start.
  await sleep(restSeconds * 1_000);
  const costs = await idleCosts(pids, restSeconds / 60);
  for (const [name, choose] of Object.entries({ median, highest })) {
    const of = (key: keyof IdleCost): number => choose(costs.map((cost) => cost[key]));
    const [cpu, megabytes] = [of("cpuPercent").toFixed(3), of("megabytes").toFixed(0)];
    note(`at rest, ${name}`, `${cpu} % of a core, ${megabytes} MB`);
  }
}

/** `verdicts` and `accusations` have the count of each node. */
function faultsOf(verdicts: number[], accusations: number[], dead: number): string {
  return `${highest(verdicts) - dead} dead in gossip, ${accusations.reduce((sum, each) => sum + each)} accusations`;
}

function highest(values: number[]): number {
  return Math.max(...values);
}
