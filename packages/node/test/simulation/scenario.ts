import type { Client } from "@waggle/client";
import type { ControlApi } from "@waggle/swarm-manager";
import {
  type ClusterSpec,
  defaultServiceSpec,
  defaultTaskSpec,
  type Node,
  type NodeSpec,
  type ServiceSpec,
  type Task,
} from "@waggle/swarm-state";
import { expect, onTestFinished, vi } from "vitest";
import { findDifference } from "./convergence.ts";
import type { SimulatedHost } from "../../src/testing/index.ts";
import { StateChecker } from "./state-checker.ts";
import {
  createSimulatedSwarm,
  type SimulatedSwarm,
  type SimulatedSwarmOptions,
} from "../../src/testing/index.ts";

export const replicas = (count: number) =>
  ({ mode: { type: "replicated", replicas: count } }) as const;

/** A simulated swarm with one service, in which only the test makes trouble. */
export class Scenario {
  readonly swarm: SimulatedSwarm;
  /** Ids of the nodes that were ever stored as down. */
  readonly everDown: ReadonlySet<string>;
  #serviceId = "";

  constructor(swarm: SimulatedSwarm, everDown: ReadonlySet<string>) {
    this.swarm = swarm;
    this.everDown = everDown;
  }

  get control(): ControlApi {
    return this.swarm.leader!.manager!.control;
  }

  /** Hosts count from 1, managers first. */
  host(number: number): SimulatedHost {
    return this.swarm.hosts[number - 1]!;
  }

  node(number: number): Node {
    return this.swarm.leader!.manager!.store.view().get("node", this.host(number).nodeId!)!;
  }

  tasks(): Task[] {
    return [...this.swarm.leader!.manager!.store.view().list("task")];
  }

  /** The tasks that really run, as `host:id`. */
  processes(): string[] {
    return this.swarm.hosts.flatMap(({ number, tasks }) =>
      tasks.running().map((id) => `${number}:${id}`),
    );
  }

  /** Creates the service, and waits until it runs. Returns its processes. */
  async serve(change: Partial<ServiceSpec>, constraints: string[] = []): Promise<string[]> {
    const plain = defaultTaskSpec({ image: "process", args: ["true"] });
    const task = { ...plain, placement: { ...plain.placement, constraints } };
    const spec = defaultServiceSpec({ name: "app", task, ...change });
    this.#serviceId = (await this.settle(this.control.createService({ spec }))).id;
    await this.advance(20_000);
    return this.processes();
  }

  async changeNode(number: number, change: Partial<NodeSpec>): Promise<void> {
    const { id, version, spec } = this.node(number);
    await this.settle(this.control.updateNode({ id, version, spec: { ...spec, ...change } }));
  }

  async changeSwarm(change: Partial<ClusterSpec>): Promise<void> {
    const { version, spec } = await this.settle(this.control.getCluster());
    const rotate = { workerToken: false, managerToken: false };
    await this.settle(
      this.control.updateCluster({ version, spec: { ...spec, ...change }, rotate }),
    );
  }

  /** The causes that `explain` names for a host's node, or else for the service. */
  async explain(number?: number): Promise<string[]> {
    const object =
      number === undefined
        ? ({ kind: "service", id: this.#serviceId } as const)
        : ({ kind: "node", id: this.node(number).id } as const);
    const explanation = this.control.explain(object);
    // Its code is loaded on demand. Virtual time must not pass meanwhile.
    await this.advance(100);
    await vi.dynamicImportSettled();
    return (await this.settle(explanation)).findings.map(({ cause }) => cause);
  }

  /** Calls a host's Engine API. */
  call<T>(number: number, request: (client: Client) => Promise<T>): Promise<T> {
    return this.settle(request(this.host(number).client));
  }

  /** The swarm's part of `docker info`. */
  async info(number: number) {
    return (await this.call(number, (client) => client.info())).Swarm;
  }

  logOf(number: number): string {
    return this.swarm.trace.filter((line) => line.includes(` host-${number}: `)).join("\n");
  }

  kill(...numbers: number[]): void {
    for (const number of numbers) this.host(number).crash("process");
  }

  async start(...numbers: number[]): Promise<void> {
    await this.settle(Promise.all(numbers.map((number) => this.host(number).start())));
  }

  async restart(...numbers: number[]): Promise<void> {
    this.kill(...numbers);
    await this.start(...numbers);
  }

  /** Writes through one manager, and expects that the others read it. */
  async write(through: number, ...readers: number[]): Promise<void> {
    const Labels = { mark: String(this.swarm.nowMs) };
    await this.call(through, ({ swarm }) => swarm.update((spec) => ({ ...spec, Labels })));
    for (const reader of readers) {
      expect((await this.call(reader, ({ swarm }) => swarm.inspect())).Spec.Labels).toEqual(Labels);
    }
  }

  /** Waits until a new global service runs on this many hosts, which proves a session of each. */
  async untilServing(through: number, hosts: number): Promise<void> {
    await this.timeUntil(() => this.host(through).manager?.hasLeader() === true);
    const Name = `global-${Math.floor(this.swarm.nowMs)}`;
    const TaskTemplate = { ContainerSpec: { Image: "nginx" } };
    const spec = { Name, TaskTemplate, Mode: { Global: {} } };
    const { ID: id } = await this.call(through, ({ services }) => services.create(spec));
    const running = () =>
      this.tasks().filter(
        ({ serviceId, status }) => serviceId === id && status.state === "running",
      );
    await this.timeUntil(() => running().length === hosts);
  }

  /** Waits until the swarm is as its services want it. */
  async converge(): Promise<void> {
    await this.timeUntil(() => findDifference(this.swarm) === undefined).catch(() => undefined);
    expect(findDifference(this.swarm)).toBeUndefined();
  }

  /** Cuts these hosts off from all others until `heal`. */
  cutOff(...numbers: number[]): void {
    this.swarm.cutOff(...numbers.map((number) => this.host(number)));
  }

  /** Ends all cuts, and expects that the swarm becomes as its service wants it. */
  async heal(): Promise<void> {
    this.swarm.network.heal();
    await this.advance(60_000);
    expect(findDifference(this.swarm)).toBeUndefined();
  }

  advance(ms: number): Promise<void> {
    return this.swarm.advance(ms);
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.swarm.settle(promise);
  }

  /** Returns the virtual time until `isTrue`. */
  async timeUntil(isTrue: () => boolean | Promise<boolean>, stepMs = 100): Promise<number> {
    for (let ms = 0; ms < 300_000; ms += stepMs) {
      if (await isTrue()) return ms;
      await this.advance(stepMs);
    }
    throw new Error("not true within 5 minutes");
  }
}

/**
 * Starts a swarm for the current test. The test fails if the checker of the state finds a
 * violation.
 */
export async function startScenario(
  managers: number,
  workers: number,
  seed = Number(process.env["TEST_SEED"] ?? 1),
  listeners: Pick<SimulatedSwarmOptions, "onWebhook" | "onProgram"> = {},
): Promise<Scenario> {
  const violations: string[] = [];
  const everDown = new Set<string>();
  const fail = (text: string): void => void violations.push(text);
  const checker = new StateChecker({ record: () => undefined, fail });
  const swarm = await createSimulatedSwarm({
    seed,
    managers,
    workers,
    ...listeners,
    onApplied: (event, view) => {
      checker.onApplied(event, view);
      for (const { object } of event.changes) {
        if (object.kind === "node" && object.status.state === "down") everDown.add(object.id);
      }
    },
  });
  onTestFinished(() => {
    expect(violations).toEqual([]);
  });
  return new Scenario(swarm, everDown);
}
