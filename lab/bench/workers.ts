import { missingForHosts } from "@waggle/test-hosts";
import { median, type PartOptions, type Report, seconds } from "./figures.ts";
import { describeCost, type IdleCost, idleCosts } from "./idle/cost.ts";
import { watchDowns } from "./watch-downs.ts";
import { LargeSwarm, MANAGERS } from "./workers/swarm.ts";

export function missingForWorkers(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl" } });
}

/** Real workers join, run a service, rest for 20 minutes, and lose a tenth of their number. */
export async function measureWorkers({ agents, isQuick, say }: PartOptions): Promise<Report> {
  const count = agents ?? (isQuick ? 10 : 200);
  const minutes = isQuick ? 1 : 20;
  await using opened = new AsyncDisposableStack();
  say(`starting ${MANAGERS} managers and ${count} workers`);
  const swarm = await LargeSwarm.start(count, opened);
  const downs = watchDowns(swarm.api);

  const figures: Record<string, string> = {};
  const rows: string[] = [];
  const note = (what: string, figure: string): void => {
    figures[what] = figure;
    rows.push(`  ${`${what}:`.padEnd(50)} ${figure}`);
    say(rows.at(-1)!);
  };
  let startedMs = performance.now();
  const noteTime = async (what: string, work: Promise<unknown>): Promise<void> => {
    await work;
    note(what, seconds(performance.now() - startedMs));
  };
  const noteFaults = async (when: string, killed: number): Promise<void> => {
    const dead = Math.max(...(await swarm.metric("swim_failed_total"))) - killed;
    const accused = (await swarm.metric("swim_accused_total")).reduce((sum, each) => sum + each);
    const verdicts = `${dead} dead in gossip, ${downs() - killed} down; ${accused} accusations`;
    note(`false verdicts until ${when}`, verdicts);
  };

  await noteTime("all have joined and are ready", swarm.join());
  await noteTime("all know each other by gossip", swarm.untilKnown("alive", MANAGERS + count));
  await noteFaults("all have joined", 0);
  startedMs = performance.now();
  await noteTime("a replica runs on each", swarm.runService());
  await noteFaults("the start of the rest", 0);

  const pids = swarm.machines.map(({ node }) => node.pid!);
  const costs = await idleCosts(pids, minutes);
  note("idle worker, median", describeCost(costBy(median, costs.slice(MANAGERS))));
  const highest = (values: number[]): number => Math.max(...values);
  note("idle worker, highest", describeCost(costBy(highest, costs.slice(MANAGERS))));
  note("idle manager, highest", describeCost(costBy(highest, costs.slice(0, MANAGERS))));
  await noteFaults(`minute ${minutes} of the rest`, 0);

  const killed = Math.ceil(count / 10);
  startedMs = performance.now();
  await swarm.kill(killed);
  await Promise.all([
    noteTime(`${killed} are killed → all are down`, swarm.untilReady()),
    noteTime(`${killed} are killed → all nodes know it`, swarm.untilKnown("dead", killed)),
    noteTime(`${killed} are killed → all replicas run again`, swarm.untilRunning(count)),
  ]);
  await noteFaults("the end", killed);
  return { rows: [`${count} real workers:`, ...rows], json: { workers: figures } };
}

function costBy(choose: (values: number[]) => number, costs: readonly IdleCost[]): IdleCost {
  const of = (key: keyof IdleCost): number => choose(costs.map((cost) => cost[key]));
  return {
    cpuPercent: of("cpuPercent"),
    bytesPerSecond: of("bytesPerSecond"),
    megabytes: of("megabytes"),
  };
}
