// A volume's node is lost among other faults. No old task may confirm a write after a new one has
// started, and exactly one must answer in the end.
import { createRandom } from "@waggle/simkit";
import { messageOf } from "../../../src/base/errors.ts";
import type { SimulatedHost } from "../../../src/testing/index.ts";
import type { SwarmOutcome } from "../swarm-simulation.ts";
import { type FaultName, FAULTS, LOSSES } from "./faults.ts";
import { Site } from "./site.ts";

const SHAPES = [
  { managers: 3, workers: 0, home: 1 },
  { managers: 3, workers: 0 },
  { managers: 3, workers: 1 },
  { managers: 1, workers: 2 },
];

interface Options {
  /** How the volume's host is lost. Default: at random. */
  readonly loss?: FaultName;
  /** Breaks the fence of that host, to test the check. */
  readonly sabotage?: (site: Site) => void;
}

/** Runs one seed. */
export async function runFenceSeed(
  seed: number,
  { loss, sabotage }: Options = {},
): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("failover");
  const site = await Site.start({ seed, ...random.pick(SHAPES) });
  const { swarm, home, standby } = site;
  const coverage = new Map<string, number>();
  const facts = () => ({ digest: swarm.digest(), coverage, trace: swarm.trace });
  const inject = (name: FaultName, host: SimulatedHost): void => {
    swarm.record(host.name, `fault: ${name}`);
    coverage.set(name, (coverage.get(name) ?? 0) + 1);
    FAULTS[name](site, host, random);
  };
  home.fences.clockRate = random.range(0.9, 1.1);
  home.fences.latencyMs = random.pick([5, 50, 400]);
  home.resumeTasks = random.pick(["none", "all"] as const);
  sabotage?.(site);
  try {
    // Some faults hit while the lease is being set up.
    if (random.chance(0.9)) await site.untilArmed();
    swarm.setTimer(random.range(0, 5_000), () => inject(loss ?? random.pick(LOSSES), home));
    for (let left = random.integer(5); left > 0; left--) {
      // The lease is revoked after about 30 s.
      const atMs = random.chance(0.5) ? random.range(26_000, 38_000) : random.range(0, 50_000);
      const name = random.pick(Object.keys(FAULTS) as FaultName[]);
      swarm.setTimer(atMs, () => inject(name, random.pick([home, standby, swarm.leader ?? home])));
    }
    await swarm.advance(random.range(50_000, 75_000));
    swarm.network.heal();
    await site.until("one task that answers", () => isSettled(site));
    if (new Set(site.starts).size > 1) coverage.set("failover", 1);
    else if (site.fencedWrites > 0) coverage.set("fenced without a failover", 1);
    if (site.starts.lastIndexOf(home) >= site.starts.filter((host) => host === home).length) {
      throw new Error("a task has started on the old node after the failover");
    }
  } catch (error) {
    return { ok: false, violation: site.violation ?? messageOf(error), facts: facts() };
  }
  if (site.violation !== undefined) return { ok: false, violation: site.violation, facts: facts() };
  return { ok: true, events: swarm.trace.length, facts: facts() };
}

/** Whether all nodes are back, and only the volume's node has a task or a fence. */
function isSettled({ swarm, view, volume, answering }: Site): boolean {
  return swarm.hosts.every(({ number, nodeId = "", isRunning, tasks, fences }) => {
    if (!isRunning || view?.get("node", nodeId)?.status.state !== "ready") return false;
    if (nodeId === volume?.nodeId) return answering.includes(number);
    return tasks.running().length + fences.fences.size === 0;
  });
}

/** The same as lines of text, with the logs of the nodes. */
export async function traceFenceSeed(seed: number): Promise<string[]> {
  return [...(await runFenceSeed(seed)).facts.trace];
}
