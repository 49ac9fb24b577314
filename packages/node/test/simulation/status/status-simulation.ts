// Loses each machine of a random swarm in turn, and compares the outcome with what `status` said.
import type { MachineLossJson, StatusJson } from "@waggle/client";
import { createRandom } from "@waggle/simkit";
import type { Task } from "@waggle/swarm-state";
import { messageOf } from "../../../src/base/errors.ts";
import { createSimulatedSwarm } from "../../../src/testing/index.ts";
import type { SimulatedHost, SimulatedSwarm } from "../../../src/testing/index.ts";
import { check } from "../failover/rules.ts";
import { SHOP } from "../shop.ts";
import type { SwarmOutcome } from "../swarm-simulation.ts";
import { drawServices, type ServiceSettings, specOf } from "./stack.ts";

// Nodes load this code on demand, and virtual time must not pass meanwhile.
await import("../../../src/protocols/volumes/client.ts");
await import("../../../../swarm-manager/src/features/status/status.ts");
await import("@waggle/swarm-manager/internal");

const SHAPES = [
  { managers: 1, workers: 0 },
  { managers: 1, workers: 2 },
  { managers: 2, workers: 1 },
  { managers: 3, workers: 0 },
  { managers: 3, workers: 0 },
  { managers: 3, workers: 1 },
];

const WRITE_INTERVAL_MS = 500;

interface Program {
  readonly host: SimulatedHost;
  readonly task: Task;
}

/** One swarm that loses one machine. Each program writes the time to its volume. */
class Trial {
  swarm!: SimulatedSwarm;
  readonly #services: readonly ServiceSettings[];
  readonly #count: (outcome: string) => void;
  readonly #programs = new Map<string, Program>();
  /** What the last program of each service found in its volume: a time, or 0. */
  readonly #foundMs = new Map<string, number>();

  constructor(services: readonly ServiceSettings[], count: (outcome: string) => void) {
    this.#services = services;
    this.#count = count;
  }

  async start(seed: number, shape: (typeof SHAPES)[number]): Promise<void> {
    this.swarm = await createSimulatedSwarm({
      seed,
      ...shape,
      onProgram: (host, { type, task }) => {
        this.#programs.delete(task.id);
        if (type !== "start") return;
        this.#programs.set(task.id, { host, task });
        const { name } = task.service;
        this.#foundMs.set(name, Number(host.tasks.volumes.contents.get(`${name}_data`) ?? 0));
      },
    });
    this.#keepWriting();
    const request = { name: SHOP, spec: specOf(this.#services), onFailure: "stop" } as const;
    await this.swarm.settle(this.swarm.leader!.manager!.control.deployStack(request));
    await this.swarm.advance(25_000);
  }

  async lose(host: SimulatedHost): Promise<void> {
    const { swarm } = this;
    const status = await swarm.settle(swarm.leader!.client.status());
    const loss = status.Losses.find(({ NodeID }) => NodeID === host.nodeId);
    const before = new Map(this.#services.map(({ name }) => [name, this.#hostsOf(name)]));
    const lostAtMs = swarm.nowMs;
    swarm.record("user", `power cut of ${host.name}: ${JSON.stringify(status)}`);
    host.crash("power");
    await swarm.advance(70_000);

    const hasLeader = swarm.leader !== undefined && swarm.leader !== host;
    check(hasLeader !== (loss?.LosesQuorum ?? false), "the quorum is lost as predicted");
    const stored: string[] = [];
    for (const settings of this.#services) {
      const hosts = before.get(settings.name)!;
      if (hosts.size === 0) continue;
      this.#checkService(settings, {
        status,
        loss,
        wasOnlyHere: hosts.has(host) && hosts.size === 1,
      });
      if (settings.volume !== undefined && hosts.has(host)) stored.push(`${settings.name}_data`);
    }
    const listed = loss?.Data ?? [];
    const names = listed.map(({ Name }) => Name).join();
    check(names === stored.join(), "the machine's data is listed", `${names} for ${stored.join()}`);
    for (const data of listed) await this.#checkData(data, { lostAtMs, hasLeader });
  }

  #checkService(
    { name }: ServiceSettings,
    facts: { status: StatusJson; loss: MachineLossJson | undefined; wasOnlyHere: boolean },
  ): void {
    const { status, loss, wasOnlyHere } = facts;
    const predicted = loss?.Services.find(({ Name }) => Name === name);
    check((predicted !== undefined) === wasOnlyHere, "each interrupted service is listed", name);
    const reasons = predicted?.Reasons ?? [];
    const runs = this.#hostsOf(name).size > 0;
    this.#count(reasons[0] ?? (predicted ? "restarts" : "continues"));
    if (reasons.length === 0) {
      check(runs, "a service without a reason to stop runs", name);
      return;
    }
    const codes = status.Risks.map(({ Code }) => Code);
    const isExplained = (code: string): boolean =>
      codes.includes(code) ||
      (code === "failover-not-armed" && (codes.includes("quorum") || status.Problems.length > 0));
    check(reasons.every(isExplained), "each reason has a line", `${name}: ${reasons.join()}`);
    // Which of several tasks gets the remaining capacity is not known, so the status names
    // each of them.
    const competes = this.#services.some(({ megabytes, hasHostPort }) => megabytes || hasHostPort);
    const isAboutCapacity = reasons.every((code) => /no-other-node|failover-not-armed/.test(code));
    if (runs && competes && isAboutCapacity) {
      this.#count("got the remaining capacity");
      return;
    }
    check(!runs, "a service with a reason to stop has stopped", `${name}: ${reasons.join()}`);
  }

  async #checkData(
    { Name: name, Survivor: survivor, AgeSeconds: age = 0 }: MachineLossJson["Data"][number],
    { lostAtMs, hasLeader }: { lostAtMs: number; hasLeader: boolean },
  ): Promise<void> {
    const { swarm } = this;
    const service = name.replace(/_data$/, "");
    const runs = (): boolean => this.#hostsOf(service).size > 0;
    if (hasLeader && !runs()) {
      const failover = swarm.leader!.manager!.control.failoverVolume({ name });
      const refusal = await swarm.settle(failover).then(() => undefined, messageOf);
      check(survivor !== undefined || refusal !== undefined, "lost data has no copy", name);
      await swarm.advance(refusal === undefined ? 35_000 : 0);
    }
    if (!runs()) return;
    const foundMs = this.#foundMs.get(service)!;
    this.#count(`data: ${survivor ?? "lost"}`);
    if (survivor === undefined) {
      check(foundMs === 0, "lost data is gone", name);
      return;
    }
    const lostMs = lostAtMs - foundMs;
    // A copy may have arrived just before the loss, without the managers knowing of it yet.
    const isLatest = lostMs <= 2 * WRITE_INTERVAL_MS;
    const isPredicted = Math.abs(lostMs - age * 1_000) <= 1_000 + 2 * WRITE_INTERVAL_MS;
    check(isPredicted || isLatest, "the lost writes are as predicted", `${name}: ${lostMs} ms`);
  }

  #hostsOf(service: string): Set<SimulatedHost> {
    const own = [...this.#programs.values()].filter(
      ({ host, task }) => task.service.name === service && host.fences.letsPass(task),
    );
    return new Set(own.map(({ host }) => host));
  }

  #keepWriting(): void {
    for (const { host, task } of this.#programs.values()) {
      const name = task.spec.container.mounts?.[0]?.source;
      const { contents, stores } = host.tasks.volumes;
      if (name !== undefined && !stores.isPaused(name)) contents.set(name, `${this.swarm.nowMs}`);
    }
    this.swarm.setTimer(WRITE_INTERVAL_MS, () => this.#keepWriting());
  }
}

/** Runs one seed: the same swarm once for each of its machines. */
export async function runStatusSeed(seed: number): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("status");
  const shape = random.pick(SHAPES);
  const hosts = shape.managers + shape.workers;
  const services = drawServices(random, hosts);
  const coverage = new Map<string, number>();
  const facts = { digest: "", coverage, trace: [] as string[] };
  for (let at = 0; at < hosts; at++) {
    const trial = new Trial(services, (key) => coverage.set(key, (coverage.get(key) ?? 0) + 1));
    await trial.start(seed, shape);
    const violation = await trial.lose(trial.swarm.hosts[at]!).then(() => undefined, messageOf);
    facts.digest += trial.swarm.digest();
    facts.trace = facts.trace.concat(trial.swarm.trace);
    if (violation === undefined) continue;
    const said = trial.swarm.trace.find((line) => line.includes("power cut of"));
    const lines = [violation, JSON.stringify({ shape, services }), said];
    return { ok: false, violation: lines.join("\n  "), facts };
  }
  return { ok: true, events: facts.trace.length, facts };
}

/** The same as lines of text, with the logs of the nodes. */
export async function traceStatusSeed(seed: number): Promise<string[]> {
  return [...(await runStatusSeed(seed)).facts.trace];
}
