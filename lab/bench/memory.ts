import { HostSwarm } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { mapLimited } from "../support/map-limited.ts";
import { installNode } from "./built-node.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { Churn } from "./memory/churn.ts";
import { liveSizes, residentSizes, type Sizes, withLiveHeap } from "./memory/sizes.ts";

/** The work of an hour in a busy swarm. The benchmark does it without pauses, several rounds at once. */
const ROUNDS_PER_HOUR = 250;
const ROUNDS_AT_ONCE = 5;

export function missingForMemory(): string | undefined {
  const programs = { curl: "curl", nft: "nftables", busybox: "busybox-static" };
  return missingForHosts({ engines: false, programs });
}

/** Measures the memory of the processes of a manager and a worker, during the changes and the traffic of three hours. */
export async function measureMemory({ isQuick, say }: PartOptions): Promise<Report> {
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
  const counts = { rounds: 0, failed: 0 };
  const round = (): Promise<void> =>
    churn.round((counts.rounds += 1)).catch((error: unknown) => {
      counts.failed += 1;
      console.error(`a round failed: ${String(error)}`);
    });
  const [batches, batchSize] = isQuick ? [1, ROUNDS_AT_ONCE] : [10, ROUNDS_PER_HOUR / 10];
  const hours: { resident: Sizes; live: Sizes }[][] = [[], [], []];
  for (const samples of hours) {
    for (let batch = 0; batch < batches; batch++) {
      await mapLimited(Array.from({ length: batchSize }), ROUNDS_AT_ONCE, round);
      samples.push({ resident: await residentSizes(machines), live: await liveSizes(machines) });
      say(`after ${counts.rounds} rounds: ${JSON.stringify(samples.at(-1)!.live)}`);
    }
  }

  // The live heap of a manager rises between two snapshots of its log. So each period has a range.
  const rows = Object.keys(hours[0]![0]!.live)
    .sort()
    .map((name) => {
      const of = (kind: "resident" | "live"): number[][] =>
        hours.map((samples) => samples.map((sample) => sample[kind][name] ?? 0));
      const resident = of("resident").map((sizes) => median(sizes).toFixed(0));
      const live = of("live").map(
        (sizes) => `${Math.min(...sizes).toFixed(1)} to ${Math.max(...sizes).toFixed(1)}`,
      );
      return `  ${`${name}:`.padEnd(20)} resident ${resident.join(", ")}; live heap ${live.join(", ")}`;
    });
  const minutes = Math.round((performance.now() - startedMs) / 60_000);
  const title = `MB in each third of ${counts.rounds} rounds (${counts.failed} failed, ${minutes} minutes):`;
  return { rows: [title, ...rows], json: { memory: { ...counts, hours } } };
}
