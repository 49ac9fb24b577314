import { setTimeout as sleep } from "node:timers/promises";
import { missingForHosts } from "@waggle/test-hosts";
import { median, type PartOptions, type Report, seconds } from "./figures.ts";
import { type IdleCost, idleCosts } from "./idle/cost.ts";
import { watchDowns } from "./watch-downs.ts";
import { takeNotes } from "./workers/notes.ts";
import { LargeSwarm } from "./workers/swarm.ts";
import { MANAGERS } from "./workers/watched-swarm.ts";

const TASKS_AT_ONCE = 10;

export function missingForWorkers(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl", serf: "serf" } });
}

/** Real workers and as many Serf agents join, rest, and lose a tenth of their number. The workers run a service. */
export async function measureWorkers({ agents, isQuick, say }: PartOptions): Promise<Report> {
  const count = agents ?? (isQuick ? 10 : 200);
  const minutes = isQuick ? 1 : 5;
  await using opened = new AsyncDisposableStack();
  say(`starting ${MANAGERS} managers and ${count} workers`);
  const swarm = await LargeSwarm.start(count, opened);
  const { serf } = swarm;
  const downs = watchDowns(swarm.api);

  const { figures, rows, note } = takeNotes(say);
  let startedMs = performance.now();
  const noteTime = async (what: string, work: Promise<unknown>): Promise<void> => {
    await work;
    note(what, seconds(performance.now() - startedMs));
  };
  const noteFaults = async (when: string, killed: number): Promise<void> => {
    const inGossip = (verdicts: number[], accusations: number[]): string =>
      `${highest(verdicts) - killed} dead in gossip, ${accusations.reduce((sum, each) => sum + each)} accusations`;
    const metric = await swarm.metrics();
    const ours = inGossip(metric("swim_failed_total"), metric("swim_accused_total"));
    note(`false verdicts until ${when}`, `${ours}, ${downs() - killed} down`);
    const theirs = inGossip(serf.counts("verdicts"), serf.counts("accusations"));
    note(`Serf: false verdicts until ${when}`, theirs);
  };

  await noteTime("all have joined and are ready", swarm.join(say));
  await Promise.all([
    noteTime("all know each other by gossip", swarm.untilKnown("alive", MANAGERS + count)),
    noteTime("Serf: all know each other by gossip", serf.untilKnown("alive", MANAGERS + count)),
  ]);
  await noteFaults("all have joined", 0);
  startedMs = performance.now();
  await noteTime("a replica runs on each", swarm.runService(TASKS_AT_ONCE));
  await noteFaults("the start of the rest", 0);

  // Both kinds pass on their last news, and collect the garbage of their start.
  await sleep(isQuick ? 30_000 : 120_000);
  const pids = swarm.machines.flatMap(({ host, node }) => [node.pid!, serf.pidOn(host)]);
  const costs = await idleCosts(pids, minutes);
  const [nodes, serfs] = [0, 1].map((kind) => costs.filter((_, at) => at % 2 === kind));
  note("idle worker, median", describeBy(median, nodes!.slice(MANAGERS)));
  note("Serf: idle agent, median", describeBy(median, serfs!));
  note("idle worker, highest", describeBy(highest, nodes!.slice(MANAGERS)));
  note("Serf: idle agent, highest", describeBy(highest, serfs!));
  note("idle manager, highest", describeBy(highest, nodes!.slice(0, MANAGERS)));
  await noteFaults(`minute ${minutes} of the rest`, 0);

  const killed = Math.ceil(count / 10);
  startedMs = performance.now();
  await swarm.kill(killed);
  await Promise.all([
    noteTime(`${killed} are killed → all are down`, swarm.untilReady()),
    noteTime(`${killed} are killed → all nodes know it`, swarm.untilKnown("dead", killed)),
    noteTime(`Serf: ${killed} are killed → all agents know it`, serf.untilKnown("dead", killed)),
    noteTime(`${killed} are killed → all replicas run again`, swarm.untilRunning(count)),
  ]);
  await noteFaults("the end", killed);
  return { rows: [`${count} real workers:`, ...rows], json: { workers: figures } };
}

function highest(values: number[]): number {
  return Math.max(...values);
}

/** Leaves out the traffic, because a node and a Serf agent share one network device. */
function describeBy(choose: (values: number[]) => number, costs: readonly IdleCost[]): string {
  const of = (key: keyof IdleCost): number => choose(costs.map((cost) => cost[key]));
  return `${of("cpuPercent").toFixed(3)} % of a core, ${of("megabytes").toFixed(0)} MB`;
}
