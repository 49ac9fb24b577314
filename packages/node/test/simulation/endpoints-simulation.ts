// Services change while messages are lost, sessions end and leaders change. Afterwards, the rules
// that each node has kept up to date must equal those that it computes from scratch.
import { isDeepStrictEqual } from "node:util";
import { createRandom } from "@waggle/simkit";
import { createSimulatedSwarm, type SimulatedHost } from "../../src/testing/index.ts";
import { findDifference } from "./convergence.ts";
import { RandomRun } from "./random-run.ts";
import type { SwarmOutcome } from "./swarm-simulation.ts";

const MANAGERS = 3;
const STEPS = 25;
const NETWORKS = ["front", "back"];
const SERVICES = ["web", "api", "db"];
const CONVERGENCE_MS = 240_000;

class Run extends RandomRun {
  async go(): Promise<void> {
    const { swarm, random } = this;
    for (const Name of NETWORKS) {
      await swarm.settle(swarm.host(1).client.networks.create({ Name, Driver: "overlay" }));
    }
    for (const name of SERVICES) await swarm.settle(this.#deploy(name));
    for (let step = 0; step < STEPS; step += 1) {
      const [name, act] = random.pick(this.#actions());
      this.count(name);
      // A command may fail, or never end if its manager is killed.
      Promise.resolve(act()).catch((error: unknown) => swarm.record("run", String(error)));
      await swarm.advance(random.chance(0.5) ? random.range(0, 200) : random.range(0, 4_000));
    }
    swarm.network.heal();
    for (const host of swarm.hosts) if (!host.isStarted) await swarm.settle(host.start());
    await this.#converge();
    await this.#compareWithFresh();
  }

  #actions(): (readonly [string, () => unknown])[] {
    const { swarm, random } = this;
    const [host, other] = [random.pick(swarm.hosts), random.pick(swarm.hosts)];
    const service = random.pick(SERVICES);
    return [
      ["deploy", () => this.#deploy(service)],
      ["scale", () => this.#services().scale(service, random.integer(16))],
      ["remove", () => this.#services().remove(service)],
      [
        "kill a task",
        () =>
          host.tasks
            .running()
            .slice(0, 1)
            .map((id) => host.tasks.kill(id)),
      ],
      ["lose packets", () => swarm.network.lose(other, host, random.range(0.1, 0.6))],
      ["cut off", () => swarm.cutOff(host)],
      ["heal", () => swarm.network.heal()],
      ["restart a node", () => this.#restart(host)],
      ["restart the leader", () => this.#restart(swarm.leader ?? host)],
      [
        "restart all managers",
        () => Promise.all(swarm.hosts.slice(0, MANAGERS).map((each) => this.#restart(each))),
      ],
    ];
  }

  #services() {
    return (this.swarm.leader ?? this.swarm.host(1)).client.services;
  }

  /** Creates the service, or replaces its spec. */
  async #deploy(Name: string): Promise<void> {
    const [random, services] = [this.random, this.#services()];
    const Networks = NETWORKS.filter(() => random.chance(0.6)).map((Target) => ({ Target }));
    const PublishedPort = 8_000 + SERVICES.indexOf(Name);
    const spec = {
      Name,
      Labels: random.chance(0.5)
        ? { "waggle.route.host": `${Name}.test`, "waggle.route.port": "80" }
        : {},
      TaskTemplate: { ContainerSpec: { Image: `nginx:${random.integer(100)}` }, Networks },
      Mode: { Replicated: { Replicas: 1 + random.integer(12) } },
      UpdateConfig: {
        Parallelism: 3,
        Order: random.pick(["start-first", "stop-first"] as const),
        FailureAction: "continue" as const,
      },
      EndpointSpec: { Ports: random.chance(0.7) ? [{ TargetPort: 80, PublishedPort }] : [] },
    };
    const exists = (await services.list()).some(({ Spec }) => Spec.Name === Name);
    await (exists ? services.update(Name, () => spec) : services.create(spec));
  }

  async #restart(host: SimulatedHost): Promise<void> {
    if (!host.isRunning) return;
    host.crash("process");
    await this.swarm.sleep(this.random.range(0, 1_500));
    if (!host.isStarted) await host.start();
  }

  /** Until all tasks run, and nothing has been written for a while. */
  async #converge(): Promise<void> {
    const { swarm } = this;
    const indexOf = () => swarm.leader?.manager?.store.view().index;
    const endMs = swarm.nowMs + CONVERGENCE_MS;
    for (;;) {
      const index = indexOf();
      await swarm.advance(4_000);
      const difference = index === indexOf() ? findDifference(swarm) : "the state still changes";
      if (difference === undefined) return;
      if (swarm.nowMs > endMs) throw new Error(`not converged: ${difference}`);
    }
  }

  async #compareWithFresh(): Promise<void> {
    for (const host of this.swarm.hosts) {
      const kept = rulesOf(host);
      host.crash("process");
      host.disk.clearMemory();
      host.tables.clear();
      host.tables.routes.clear();
      await this.swarm.settle(host.start());
      await this.#converge();
      const fresh = rulesOf(host);
      for (const key of new Set([...kept.keys(), ...fresh.keys()])) {
        if (isDeepStrictEqual(kept.get(key), fresh.get(key))) continue;
        const [was, is] = [kept, fresh].map((rules) => JSON.stringify(rules.get(key)));
        throw new Error(`${host.name} had ${key} as ${was}, and from scratch as ${is}`);
      }
    }
  }
}

/** Networks are left out: a node keeps one that it has left while it has an ended task in it. */
function rulesOf({ tables: { members, services, routes } }: SimulatedHost): Map<string, unknown> {
  return new Map(
    Object.entries({ members, services, routes }).flatMap(([kind, table]) =>
      [...table].map(([id, rule]) => [`${kind}/${id}`, JSON.parse(JSON.stringify(rule))] as const),
    ),
  );
}

export async function runEndpointsSeed(seed: number): Promise<SwarmOutcome> {
  let events = 0;
  const swarm = await createSimulatedSwarm({
    seed,
    managers: MANAGERS,
    workers: 3,
    onApplied: ({ index }) => void (events = index),
  });
  const run = new Run(swarm, createRandom(seed).fork("endpoints"));
  const violation = await run.go().then(() => undefined, String);
  const facts = { digest: swarm.digest(), coverage: run.coverage, trace: swarm.trace };
  return violation === undefined ? { ok: true, events, facts } : { ok: false, violation, facts };
}

/** The same as lines of text. */
export async function traceEndpointsSeed(seed: number): Promise<string[]> {
  return [...(await runEndpointsSeed(seed)).facts.trace];
}
