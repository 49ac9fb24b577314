// An image reaches all workers while its sources die, hang, slow down, fill up and lie.
import { createRandom } from "@waggle/simkit";
import { hasEnded } from "@waggle/swarm-state";
import { createSimulatedSwarm, type SimulatedHost } from "../../../src/testing/index.ts";
import { RandomRun } from "../random-run.ts";
import type { SwarmOutcome } from "../swarm-simulation.ts";
import { Rollout, uploadImage } from "./rollout.ts";

/** Without faults, a rollout takes at most so many times as long as one copy, plus the start. */
const COPY_TIMES_MAX = 4.5;
const START_MS = 3_000;
/** What one fault may add, for each layer. A manager that hangs is given up after 10 s. */
const WORKER_FAULT_MS = 6_000;
const MANAGER_FAULT_MS = 14_000;

const WORKER_FAULTS = [
  ...["killed", "power loss", "frozen", "slow uplink", "slow downlink"],
  ...["lying", "full disk", "unreachable"],
] as const;
const MANAGER_FAULTS = ["killed", "power loss", "frozen", "slow uplink", "lying"] as const;
type Fault = (typeof WORKER_FAULTS)[number];

/** After these faults, the host itself gets the image late. */
const DELAYS_OWN_TASK: readonly Fault[] = ["killed", "power loss", "frozen", "slow downlink"];

class Run extends RandomRun {
  readonly #delayed = new Set<SimulatedHost>();
  #allowedMs = START_MS;

  async go(): Promise<void> {
    const { swarm, random } = this;
    const sizes = Array.from({ length: random.pick([1, 1, 2]) }, () =>
      Math.floor(random.range(1_000_000, 2_000_000)),
    );
    const bytes = random.pick([20e6, 80e6, 200e6]);
    const rollout = new Rollout(swarm, [await uploadImage(swarm, sizes)], bytes);
    const { workers, managers, copyMs } = rollout;
    this.#allowedMs += COPY_TIMES_MAX * copyMs;
    for (const host of workers.filter(() => random.chance(0.08))) {
      this.#strike(rollout, host, random.pick(["lying", "full disk", "slow uplink"] as const));
    }
    await rollout.start();
    for (let faults = random.integer(4); faults > 0; faults--) {
      await swarm.advance(random.range(0, copyMs));
      const serving = rollout.serving();
      const victim = random.pick(serving.length > 0 ? serving : workers);
      if (victim.isRunning) this.#strike(rollout, victim, random.pick(WORKER_FAULTS));
    }
    if (managers.length > 1 && random.chance(0.3)) {
      this.#strike(rollout, random.pick(managers), random.pick(MANAGER_FAULTS));
    }
    const healthy = workers.filter((host) => !this.#delayed.has(host));
    await rollout.untilRunning(healthy, Math.ceil(this.#allowedMs));
    await this.#heal(rollout);
    await rollout.untilRunning(workers);
    await swarm.advance(1_000);

    const healthyIds = new Set(healthy.map(({ nodeId }) => nodeId));
    for (const task of rollout.tasks) {
      const { error } = task.status;
      if (error.includes("wrong content")) throw new Error(error);
      if (hasEnded(task) && healthyIds.has(task.nodeId)) throw new Error(`a task ended: ${error}`);
    }
    if (rollout.copiesSentBy(workers) > 0) this.count("shared");
  }

  #strike({ links, workers, images, copyMs }: Rollout, host: SimulatedHost, fault: Fault): void {
    const { swarm, random } = this;
    const isWorker = workers.includes(host);
    this.count(`${isWorker ? "worker" : "manager"}: ${fault}`);
    swarm.record("run", host.name);
    // Readers may have to share the remaining sources.
    this.#allowedMs +=
      copyMs + images[0]!.layers.length * (isWorker ? WORKER_FAULT_MS : MANAGER_FAULT_MS);
    if (DELAYS_OWN_TASK.includes(fault)) this.#delayed.add(host);
    if (fault === "killed") host.crash("process");
    else if (fault === "power loss") host.crash("power");
    else if (fault === "frozen") host.freeze(random.range(1_000, 20_000));
    else if (fault === "slow uplink") links.up(host).bytesPerMs = 5_000;
    else if (fault === "slow downlink") links.down(host).bytesPerMs = 5_000;
    else if (fault === "lying") links.liars.add(host.ip);
    else if (fault === "full disk") host.disk.freeBytes = 0;
    else for (const other of workers) if (other !== host) swarm.network.cut(host, other);
  }

  async #heal({ links }: Rollout): Promise<void> {
    const { swarm } = this;
    swarm.network.heal();
    for (const host of swarm.hosts) links.down(host).bytesPerMs = links.up(host).bytesPerMs = 1e6;
    const stopped = swarm.hosts.filter(({ isStarted }) => !isStarted);
    await swarm.settle(Promise.all(stopped.map((host) => host.start())));
  }
}

/** Runs one seed. */
export async function runSharingSeed(seed: number): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("sharing");
  const managers = random.pick([1, 1, 3]);
  const swarm = await createSimulatedSwarm({ seed, managers, workers: 6 + random.integer(5) });
  const run = new Run(swarm, random);
  const violation = await run.go().catch(String);
  const facts = { digest: swarm.digest(), coverage: run.coverage, trace: swarm.trace };
  return violation === undefined
    ? { ok: true, events: swarm.trace.length, facts }
    : { ok: false, violation, facts };
}
