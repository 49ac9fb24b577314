import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { HostSwarm } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { Churn, specOf } from "./memory/churn.ts";
import { realUsers } from "./memory/real-use.ts";
import { liveSizes, residentSizes, type Sizes, withLiveHeap } from "./memory/sizes.ts";

/** The work of an hour in a busy swarm. */
const ROUNDS_PER_HOUR = 250;
const SAMPLES_PER_HOUR = 25;
/**
 * Real nodes are slower. With little memory, their large buffers are full within the first third of
 * these rounds.
 */
const REAL_ROUNDS = 240;
const REAL_MEMORY_BYTES = 384_000_000;

export function missingForMemory(): string | undefined {
  const programs = { curl: "curl", nft: "nftables", busybox: "busybox-static" };
  return missingForHosts({ engines: false, programs });
}

/**
 * Measures whether the live heap grows: for three hours of changes in virtual time, and meanwhile
 * with real nodes.
 */
export async function measureMemory(options: PartOptions): Promise<Report> {
  const [simulated, real] = await Promise.all([measureSimulated(options), measureReal(options)]);
  return {
    rows: [...simulated.rows, ...real.rows],
    json: { memory: { simulated: simulated.json, real: real.json } },
  };
}

async function measureSimulated({ isQuick, say }: PartOptions): Promise<Report> {
  const [samples, rounds] = isQuick ? [1, 1] : [SAMPLES_PER_HOUR, ROUNDS_PER_HOUR];
  const script = join(import.meta.dirname, "memory/simulated.ts");
  const args = ["--expose-gc", script, String(3 * samples), String(rounds / samples)];
  const child = spawn(process.execPath, [...process.execArgv, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const sizes: number[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    say(`simulated, after ${(sizes.push(Number(line)) * rounds) / samples} rounds: ${line} MB`);
  }
  if (sizes.length < 3 * samples) throw new Error("the simulation has failed");
  const hours = [0, 1, 2].map((hour) => sizes.slice(hour * samples, (hour + 1) * samples));
  const title = `live heap of two simulated nodes, without buffers, in each third of ${3 * rounds} rounds:`;
  return { rows: [`${title} ${rangesOf(hours)} MB`], json: { hours } };
}

async function measureReal({ isQuick, say }: PartOptions): Promise<Report> {
  await using swarm = await HostSwarm.create({
    ...{ managers: 1, workers: 1, clients: ["visitor"], engines: [], keepsTasks: true },
    memoryBytes: { h1: REAL_MEMORY_BYTES, h2: REAL_MEMORY_BYTES },
    program: installNode,
    nodeOptions: ({ host, isManager }, program) => ({
      name: isManager ? "manager" : "worker",
      program: withLiveHeap(program, host),
    }),
  });
  await swarm.start();
  const { machines, hosts } = swarm;
  const api = machines[0]!.node.client;
  const addresses = machines.map(({ host }) => host.address);
  const churn = new Churn(api, realUsers(api, hosts.get("visitor"), addresses));
  await churn.start(specOf("crashing", "echo started; sleep 2; exit 1"));

  const counts = { rounds: 0, failed: 0 };
  const thirds: { resident: Sizes; live: Sizes }[][] = [[], [], []];
  for (const samples of thirds) {
    while (samples.length < (isQuick ? 1 : REAL_ROUNDS / 3)) {
      await churn.round((counts.rounds += 1)).catch((error: unknown) => {
        counts.failed += 1;
        console.error(`round ${counts.rounds} failed: ${String(error)}`);
      });
      samples.push({ resident: await residentSizes(machines), live: await liveSizes(machines) });
      say(`real, after ${counts.rounds} rounds: ${JSON.stringify(samples.at(-1)!.live)}`);
    }
  }

  const rows = Object.keys(thirds[0]![0]!.live)
    .sort()
    .map((name) => {
      const of = (kind: "resident" | "live"): number[][] =>
        thirds.map((samples) => samples.map((sample) => sample[kind][name] ?? 0));
      const resident = of("resident").map((sizes) => median(sizes).toFixed(0));
      return `  ${`${name}:`.padEnd(20)} resident ${resident.join(", ")}; live heap ${rangesOf(of("live"))}`;
    });
  const title = `MB of real nodes, in each third of ${counts.rounds} rounds (${counts.failed} failed):`;
  return { rows: [title, ...rows], json: { ...counts, thirds } };
}

/**
 * The live heap of a manager rises between two snapshots of its log. So each period has a range.
 */
function rangesOf(periods: readonly (readonly number[])[]): string {
  return periods
    .map((sizes) => `${Math.min(...sizes).toFixed(1)} to ${Math.max(...sizes).toFixed(1)}`)
    .join(", ");
}
