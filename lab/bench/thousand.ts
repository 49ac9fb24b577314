import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { residentKib, statusOf } from "../support/processes.ts";
import { type PartOptions, type Report, seconds } from "./figures.ts";
import { failManagers } from "./thousand/fail-managers.ts";
import { CrowdedSwarm } from "./thousand/swarm.ts";
import { watchDowns } from "./watch-downs.ts";
import { takeNotes } from "./workers/notes.ts";
import { MANAGERS, WAIT } from "./workers/watched-swarm.ts";

export function missingForThousand(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl" } });
}

/**
 * Whole nodes, many in each process, join, start all their tasks at once, rest, and lose some of
 * their number. Then the managers fail.
 */
export async function measureThousand(options: PartOptions): Promise<Report> {
  const { agents, isQuick, say, restSeconds = isQuick ? 60 : 600 } = options;
  const count = agents ?? (isQuick ? 20 : 1_000);
  await using opened = new AsyncDisposableStack();
  say(`starting ${MANAGERS} managers and ${count} workers`);
  const swarm = await CrowdedSwarm.start(count, options.killed ?? Math.ceil(count / 10), opened);
  const downs = watchDowns(swarm.api);
  const firstTerm = await swarm.term();

  const { figures, rows, note } = takeNotes(say);
  /** Notes when each wait ends, then the cost of the whole step and the false verdicts so far. */
  const step = async (name: string, waits: Record<string, Promise<unknown>>, killed = 0) => {
    const startedMs = performance.now();
    const cost = watchCost(swarm);
    await Promise.all(
      Object.entries(waits).map(async ([what, wait]) => {
        await wait;
        note(`${name}: ${what}`, seconds(performance.now() - startedMs));
      }),
    );
    for (const [who, figure] of Object.entries(cost())) note(`${name}: ${who}`, figure);
    const metric = await swarm.metrics();
    const dead = Math.max(...metric("swim_failed_total")) - killed;
    const verdicts = `${dead} dead in gossip, ${downs() - killed} down`;
    const accused = sum(metric("swim_accused_total"));
    note(`${name}: false verdicts so far`, `${verdicts}; ${accused} accusations`);
    note(`${name}: healthy tasks replaced so far`, String(await swarm.replacedOnLiving()));
    note(`${name}: elections so far`, String((await swarm.term()) - firstTerm));
  };

  const joined = swarm.join(say);
  await step("join", {
    "all are ready": joined,
    "all know each other": joined.then(() => swarm.untilKnown("alive", MANAGERS + count)),
  });
  note("join: failed attempts", String(swarm.joinAttempts - count));
  await step("service", { "a replica runs on each": swarm.runService(count) });
  await step("rest", { time: sleep(restSeconds * 1_000) });
  const downsBefore = downs();
  const killed = await swarm.kill();
  // Lists of all nodes and tasks would take the CPU that gossip needs.
  const allDown = waitUntil(
    "the verdicts",
    () => downs() >= downsBefore + killed || undefined,
    WAIT,
  ).then(() => swarm.untilReady());
  const afterKill = {
    "all are down": allDown,
    "all nodes know it": swarm.untilKnown("dead", killed),
    "all replicas run again": allDown.then(() => swarm.untilRunning(count)),
  };
  await step(`${killed} are killed`, afterKill, killed);
  await failManagers(swarm, restSeconds, note);
  return { rows: [`${count} whole nodes:`, ...rows], json: { thousand: figures } };
}

/** The function describes the CPU time since this call, and the resident memory now. */
function watchCost({ pids, living: workers }: CrowdedSwarm): () => Record<string, string> {
  const startedMs = performance.now();
  const watch = (all: readonly number[], nodes: number): (() => string) => {
    const cpuMs = (): number => sum(all.map((pid) => statusOf(pid)!.cpuMs));
    const beforeMs = cpuMs();
    return () => {
      const usedMs = (cpuMs() - beforeMs) / nodes;
      const percent = (100 * usedMs) / (performance.now() - startedMs);
      const megabytes = (sum(all.map((pid) => residentKib(pid)!)) * 1024) / 1e6 / nodes;
      return `${usedMs.toFixed(0)} ms of CPU, ${percent.toFixed(3)} % of a core, ${megabytes.toFixed(1)} MB`;
    };
  };
  const worker = watch(pids.workers, workers.length);
  const manager = watch(pids.managers, MANAGERS);
  return () => ({ "each worker": worker(), "each manager": manager() });
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
