// Slow nodes keep their tasks, and failed ones lose them in time. Users change nothing here, so
// each move has a known cause.
import { createRandom } from "@waggle/simkit";
import { createSimulatedSwarm } from "../../src/testing/index.ts";
import { findDifference } from "./convergence.ts";
import { checkCuts, chooseCuts } from "./lasting-cuts.ts";
import { RandomRun } from "./random-run.ts";
import { beginShortage } from "./shortage.ts";
import { StateChecker } from "./state-checker.ts";
import type { SwarmOutcome } from "./swarm-simulation.ts";

/**
 * The share of swarms that are large enough for batches and local suspicions. They take much
 * longer.
 */
const LARGE_SHARE = 0.04;
const CONVERGENCE_MS = 240_000;
/** After a shortage, the leader may still mark a node as down within this time. */
const AFTERMATH_MS = 15_000;
/** By the kind of failure. */
const REPLACED_WITHIN_MS = { process: 3_500, power: 15_000 };

class Run extends RandomRun {
  async go(managers: number): Promise<void> {
    const { swarm, random } = this;
    const Mode = { Replicated: { Replicas: swarm.hosts.length } };
    const TaskTemplate = { ContainerSpec: { Image: "nginx" } };
    const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] };
    const spec = { Name: "web", TaskTemplate, Mode, EndpointSpec };
    await swarm.settle(swarm.host(1).client.services.create(spec));
    await this.#converge();
    await swarm.advance(random.range(0, 5_000));
    if (random.chance(0.4)) return this.#cutForLong(managers);
    if (random.chance(0.3)) await this.#loseWorker(random.pick(["process", "power"] as const));
    const before = this.#running();
    const hasPartition = random.chance(0.25);
    await this.#starve(hasPartition);
    await this.#converge();
    const moved = before.filter((id) => !this.#running().includes(id));
    // A node that is slow and then cut off may be silent for too long.
    if (moved.length > 0 && !hasPartition) throw new Error(`${moved.length} healthy tasks moved`);
  }

  async #cutForLong(managers: number): Promise<void> {
    const { swarm, random } = this;
    const cuts = chooseCuts(swarm, managers, random);
    this.count(cuts.kind);
    const slow = random.chance(0.5)
      ? swarm.hosts.slice(managers).filter(() => random.chance(0.5))
      : [];
    if (slow.length > 0) this.count("cut during a shortage");
    // Workers that must change their manager need several round trips for that.
    const end = beginShortage(swarm, slow, random.range(300, cuts.lost.length > 0 ? 1_000 : 4_000));
    await checkCuts(swarm, cuts);
    end();
    swarm.network.heal();
    await this.#converge();
  }

  async #loseWorker(kind: "process" | "power"): Promise<void> {
    const { swarm } = this;
    const host = swarm.hosts.at(-1)!;
    this.count(`loss of a ${kind}`);
    // Its manager must not see the end of the connection.
    if (kind === "power") swarm.cutOff(host);
    else host.crash(kind);
    await swarm.advance(REPLACED_WITHIN_MS[kind]);
    const elsewhere = swarm.hosts.slice(0, -1).flatMap(({ tasks }) => tasks.running());
    if (elsewhere.length < swarm.hosts.length) throw new Error(`no replacement in time: ${kind}`);
    host.crash("power");
    swarm.network.heal();
    await swarm.settle(host.start());
    await this.#converge();
  }

  async #starve(hasPartition: boolean): Promise<void> {
    const { swarm, random } = this;
    const { hosts, network } = swarm;
    const some = () => random.shuffle(hosts).slice(random.integer(hosts.length));
    const slow = some();
    const lagMs = random.range(300, 4_000);
    this.count(slow.includes(swarm.leader!) ? "shortage with the leader" : "shortage");
    swarm.record("run", `${slow.map(({ name }) => name).join()} are ${lagMs.toFixed(0)} ms late`);
    const end = beginShortage(swarm, slow, lagMs);
    if (random.chance(0.3)) {
      this.count("packet loss");
      const share = random.range(0.01, 0.2);
      for (const to of some()) for (const from of hosts) network.lose(from, to, share);
    }
    await swarm.advance(random.range(5_000, 40_000));
    if (hasPartition) {
      this.count("partition");
      const side = some();
      for (const a of hosts) {
        for (const b of hosts) if (side.includes(a) !== side.includes(b)) network.cut(a, b);
      }
      await swarm.advance(random.range(1_000, 25_000));
    }
    end();
    network.heal();
    await swarm.advance(AFTERMATH_MS);
  }

  /** Until all tasks run, and get their traffic. */
  async #converge(): Promise<void> {
    const endMs = this.swarm.nowMs + CONVERGENCE_MS;
    for (;;) {
      await this.swarm.advance(1_000);
      const difference = findDifference(this.swarm);
      if (difference === undefined) return;
      if (this.swarm.nowMs > endMs) throw new Error(`not converged: ${difference}`);
    }
  }

  #running(): string[] {
    return this.swarm.hosts.flatMap(({ tasks }) => tasks.running());
  }
}

/**
 * Runs one seed: any share of a swarm is suddenly short of CPU, with lost packets, partitions and
 * failed workers.
 */
export async function runShortageSeed(seed: number): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("shortage");
  const violations: string[] = [];
  const fail = (text: string): void => void violations.push(text);
  let record: (what: string) => void = () => undefined;
  const checker = new StateChecker({ record: (what) => record(what), fail });
  const managers = random.pick([1, 3]);
  const swarm = await createSimulatedSwarm({
    seed,
    managers,
    workers: random.chance(LARGE_SHARE) ? 34 : 2 + random.integer(6),
    onApplied: (event, view) => checker.onApplied(event, view),
  });
  record = (what) => swarm.record("state", what);
  const run = new Run(swarm, random);
  await run.go(managers).catch((error: unknown) => fail(String(error)));
  const facts = { digest: swarm.digest(), coverage: run.coverage, trace: swarm.trace };
  const [violation] = violations;
  return violation === undefined
    ? { ok: true, events: checker.index, facts }
    : { ok: false, violation, facts };
}

/** The same as lines of text. */
export async function traceShortageSeed(seed: number): Promise<string[]> {
  return [...(await runShortageSeed(seed)).facts.trace];
}
