import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { Churn } from "./memory/churn.ts";
import { liveSizes, residentSizes, type Sizes, withLiveHeap } from "./memory/sizes.ts";

/** A round begins this often, or when the one before has ended. */
const ROUND_MS = 12_000;

export function missingForMemory(): string | undefined {
  const programs = { curl: "curl", nft: "nftables", busybox: "busybox-static" };
  return missingForHosts({ engines: false, programs });
}

/** Measures the memory of the processes of a manager and a worker, during an hour of changes and traffic. */
export async function measureMemory({ isQuick, say }: PartOptions): Promise<Report> {
  const periodMinutes = isQuick ? 0.5 : 20;
  await using swarm = await HostSwarm.create({
    ...{ managers: 1, workers: 1, clients: ["visitor"], engines: [], keepsTasks: true },
    program: installNode,
    nodeOptions: ({ host, isManager }, program) => ({
      name: isManager ? "manager" : "worker",
      program: withLiveHeap(program, host),
    }),
  });
  await swarm.start();
  const { machines, hosts } = swarm;
  const addresses = machines.map(({ host }) => host.address);
  const churn = new Churn(machines[0]!.node.client, hosts.get("visitor"), addresses);
  await churn.start();

  const startedMs = performance.now();
  const minute = (): number => (performance.now() - startedMs) / 60_000;
  const counts = { rounds: 0, failed: 0 };
  const marks: { minute: number; resident: Sizes; live: Sizes }[] = [];
  for (const end of [1, 2, 3].map((periods) => periods * periodMinutes)) {
    const samples: Sizes[] = [];
    do {
      const pause = sleep(ROUND_MS);
      await churn.round((counts.rounds += 1)).catch((error: unknown) => {
        counts.failed += 1;
        console.error(`round ${counts.rounds} failed: ${String(error)}`);
      });
      await pause;
      // V8 grows and shrinks its heap all the time. So a figure is the median of the second half of a period.
      if (minute() > end - periodMinutes / 2) samples.push(await residentSizes(machines));
    } while (samples.length === 0 || minute() < end);
    const live = await liveSizes(machines);
    marks.push({ minute: end, resident: medianOf(samples), live });
    say(JSON.stringify(marks.at(-1)));
  }

  const rows = Object.keys(marks[0]!.resident)
    .sort()
    .map((name) => {
      const of = (kind: "resident" | "live"): string =>
        marks.map((mark) => mark[kind][name]?.toFixed(1) ?? "-").join(", ");
      return `  ${`${name}:`.padEnd(20)} resident ${of("resident")}; live heap ${of("live")}`;
    });
  const minutes = marks.map((mark) => mark.minute).join(", ");
  const title = `MB after ${minutes} minutes (${counts.rounds} rounds, ${counts.failed} failed):`;
  return { rows: [title, ...rows], json: { memory: { ...counts, marks } } };
}

function medianOf(samples: readonly Sizes[]): Sizes {
  const of = (name: string): number => median(samples.map((sizes) => sizes[name] ?? 0));
  return Object.fromEntries(Object.keys(samples[0]!).map((name) => [name, of(name)]));
}
