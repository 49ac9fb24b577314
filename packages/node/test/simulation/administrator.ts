import type { Random } from "@waggle/simkit";
import { type ControlApi, isControlError } from "@waggle/swarm-manager";
import type { Node, Service, ServiceSpec } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { Deployer } from "./deployer.ts";
import {
  constrained,
  drawService,
  forced,
  inNetwork,
  isUnlimited,
  networkSpec,
  scaled,
  unlimited,
  updated,
  withSecret,
} from "./service-specs.ts";
import type { VolumeKeeper } from "./volume-keeper.ts";
import { codeOf } from "../../src/base/errors.ts";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";

const SERVICES_MAX = 4;

/**
 * Writes of one service. Each write requires the version that its user has read, so they are
 * committed in the order of their numbers, although acknowledgements can arrive in another order.
 */
interface Writes {
  /** The highest number that was acknowledged or read. */
  acknowledged: number;
  /** Numbers that were not refused, also those without an answer. */
  readonly unknown: Set<number>;
  /**
   * Whether a removal has an unknown outcome. It requires no version, so a delayed one can follow
   * later writes.
   */
  mayBeRemoved: boolean;
}

export interface AdministratorOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly deployer: Deployer;
  readonly keeper: VolumeKeeper;
  readonly count: (what: string) => void;
  readonly fail: (text: string) => void;
}

/** Uses the control API of any manager, as users do, and remembers what it was told. */
export class Administrator {
  readonly #options: AdministratorOptions;
  readonly #written = new Map<string, Writes>();
  readonly #removed = new Set<string>();
  readonly #busy = new Set<string>();
  #writes = 0;
  /** The manager of each request that has no answer yet. */
  readonly #waiting = new Map<symbol, ControlApi>();

  constructor(options: AdministratorOptions) {
    this.#options = options;
  }

  /**
   * Whether no request is waiting for its answer. Managers that have crashed or stopped do not
   * answer.
   */
  get isIdle(): boolean {
    const controls = new Set(this.#options.swarm.hosts.map(({ manager }) => manager?.control));
    return ![...this.#waiting.values()].some((control) => controls.has(control));
  }

  /** Does something to services or nodes. Never rejects. */
  async act(): Promise<void> {
    const { random } = this.#options;
    const control = this.#host()?.manager?.control;
    if (control === undefined) return;
    await this.#try(control, async () => {
      if (random.chance(0.2)) await this.#changeNode(control);
      else if (this.#written.size < 2 || random.chance(0.2)) await this.#create(control);
      else await this.#changeService(control);
    });
  }

  /** Does something to the stack. Never rejects. */
  async deploy(): Promise<void> {
    const { manager } = this.#host() ?? {};
    if (manager) await this.#try(manager.control, () => this.#options.deployer.act(manager));
  }

  /** Lets a user work with any manager. Never rejects. */
  async use(work: (control: ControlApi) => Promise<void>): Promise<void> {
    const control = this.#host()?.manager?.control;
    if (control) await this.#try(control, () => work(control));
  }

  /** Begins to move or import a volume. Never rejects. */
  async moveVolume({ mayImport = true } = {}): Promise<void> {
    const host = this.#host();
    if (host?.manager) {
      await this.#try(host.manager.control, () => this.#options.keeper.act(host, mayImport));
    }
  }

  /** Gives a volume earlier data, and waits for the end. Never rejects. */
  async restoreVolume(): Promise<void> {
    const host = this.#host();
    if (host?.manager) {
      await this.#try(host.manager.control, () => this.#options.keeper.restore(host));
    }
  }

  /**
   * Makes it possible again that every service runs: all nodes are active, no update stays paused,
   * and services have no limits that could prevent it. Returns whether nothing had to be changed.
   */
  async repair(): Promise<boolean> {
    const host = this.#host();
    if (host?.manager === undefined) return false;
    const { manager } = host;
    const { control } = manager;
    const writes = { count: 0 };
    const isDone = await this.#try(control, async () => {
      const hosts = new Set(this.#options.swarm.hosts.map(({ nodeId }) => nodeId));
      for (const { node } of await control.listNodes()) {
        const isKnown = hosts.has(node.id);
        const { availability, labels: known } = node.spec;
        if (isKnown && availability === "active" && known["zone"] === "a") continue;
        writes.count += 1;
        if (!isKnown && node.spec.role === "manager") {
          await this.#updateNode(control, node, { role: "worker" });
          continue;
        }
        if (!isKnown) {
          await control.removeNode({ id: node.id, force: true });
          continue;
        }
        const labels = { zone: "a" };
        await this.#updateNode(control, node, { availability: "active", labels });
      }
      const { keeper, deployer } = this.#options;
      if (!(await keeper.repair(host)) || !(await deployer.repair(manager))) writes.count += 1;
      for (const { service } of await control.listServices()) {
        if (STACK_LABEL in service.spec.labels) continue;
        const isPaused = service.updateStatus?.state.endsWith("paused") === true;
        if (!isPaused && isUnlimited(service.spec)) continue;
        writes.count += 1;
        await this.#update(control, service, unlimited);
      }
    });
    return isDone && writes.count === 0;
  }

  /** Checks that the state has the last write of each service. */
  check(services: readonly Service[]): void {
    const back = services.find(({ id }) => this.#removed.has(id));
    if (back !== undefined) this.#options.fail(`service ${back.id} was removed, and is there`);
    for (const [id, writes] of this.#written) {
      const found = services.find((service) => service.id === id);
      if (found === undefined) {
        this.#expectAbsent(id);
        continue;
      }
      const { acknowledged, unknown } = writes;
      const number = numberOf(found.spec);
      const isExpected = number === acknowledged || (number > acknowledged && unknown.has(number));
      const isRolledBack = found.updateStatus?.state.startsWith("rollback") === true;
      if (!isExpected && !isRolledBack) {
        this.#options.fail(
          `service ${id} has write ${number}, but ${acknowledged} was acknowledged`,
        );
      }
    }
  }

  /** That of any manager. */
  #host(): SimulatedHost | undefined {
    const hosts = this.#options.swarm.hosts.filter(({ manager }) => manager !== undefined);
    return hosts.length === 0 ? undefined : this.#options.random.pick(hosts);
  }

  /** Returns whether no request was refused. */
  async #try(control: ControlApi, run: () => Promise<void>): Promise<boolean> {
    const request = Symbol();
    this.#waiting.set(request, control);
    try {
      await run();
      return true;
    } catch (error) {
      if (codeOf(error) === "internal") throw error;
      this.#options.count(`refused: ${codeOf(error)}`);
      return false;
    } finally {
      this.#waiting.delete(request);
    }
  }

  async #create(control: ControlApi): Promise<void> {
    if (this.#written.size >= SERVICES_MAX) return;
    const number = (this.#writes += 1);
    const { random } = this.#options;
    const mayBeLarge = number === 1 && random.chance(0.5);
    const drawn = await this.#equip(control, drawService({ random, number, mayBeLarge }));
    const spec = numbered(drawn, number);
    this.#options.count(`create: ${spec.mode.type}`);
    const { id, schedule } = await control.createService({ spec });
    this.#acknowledge(id, number);
    if (schedule !== undefined) await this.#runJob(control, id);
  }

  async #runJob(control: ControlApi, id: string): Promise<void> {
    this.#options.count("run a scheduled job");
    await control.runJob({ id, replace: this.#options.random.chance(0.5) });
  }

  /** Gives some services a secret of their own, and some one of two networks. */
  async #equip(control: ControlApi, spec: ServiceSpec): Promise<ServiceSpec> {
    const { random } = this.#options;
    let equipped = spec;
    if (random.chance(0.5)) {
      const data = Buffer.from(`the secret of ${spec.name}.`).toString("base64");
      const secret = await control.createSecret({ spec: { name: spec.name, labels: {}, data } });
      equipped = withSecret(equipped, secret);
    }
    if (random.chance(0.3)) return equipped;
    const name = random.pick(["front", "back"]);
    const known = (await control.listNetworks()).find((network) => network.spec.name === name);
    return inNetwork(equipped, known ?? (await control.createNetwork({ spec: networkSpec(name) })));
  }

  /** Another user may have updated the service before its creation was acknowledged. */
  #acknowledge(id: string, number: number): void {
    const writes = this.#writesOf(id);
    writes.acknowledged = Math.max(writes.acknowledged, number);
  }

  #writesOf(id: string): Writes {
    const known = this.#written.get(id);
    if (known !== undefined) return known;
    const writes: Writes = { acknowledged: 0, unknown: new Set(), mayBeRemoved: false };
    if (!this.#removed.has(id)) this.#written.set(id, writes);
    return writes;
  }

  async #changeService(control: ControlApi): Promise<void> {
    const { random, count } = this.#options;
    const id = random.pick([...this.#written.keys()]);
    if (this.#busy.has(id)) return;
    this.#busy.add(id);
    try {
      if (random.chance(0.1)) {
        count("remove a service");
        await this.#remove(control, id);
        return;
      }
      const { service } = await control.getService(id);
      const { previousSpec, schedule } = service;
      if (schedule !== undefined && random.chance(0.3)) await this.#runJob(control, id);
      const [name, change] = random.pick<readonly [string, (spec: ServiceSpec) => ServiceSpec]>([
        ["scale", (spec) => scaled(spec, random)],
        ["update", (spec) => updated(spec, this.#writes)],
        ["force an update", forced],
        ["constrain", (spec) => constrained(spec, random)],
        ["roll back", (spec) => previousSpec ?? spec],
      ]);
      count(name);
      await this.#update(control, service, change);
    } finally {
      this.#busy.delete(id);
    }
  }

  async #remove(control: ControlApi, id: string): Promise<void> {
    const writes = this.#writesOf(id);
    const { mayBeRemoved } = writes;
    // A manager that crashes never answers.
    writes.mayBeRemoved = true;
    try {
      await control.removeService({ id });
    } catch (error) {
      writes.mayBeRemoved = mayBeRemoved || isUnknown(error);
      if (!isNotFound(error)) throw error;
      // A deposed leader refuses by its old state. Only a read is sure to be current, so the Engine
      // API reads first.
      const found = await control.getService(id).catch((cause: unknown) => {
        if (!isNotFound(cause)) throw cause;
      });
      if (found !== undefined) return;
      this.#expectAbsent(id);
    }
    this.#written.delete(id);
    this.#removed.add(id);
  }

  #expectAbsent(id: string): void {
    if (this.#written.get(id)?.mayBeRemoved !== true) this.#options.fail(`service ${id} is lost`);
  }

  async #update(
    control: ControlApi,
    service: Service,
    change: (spec: ServiceSpec) => ServiceSpec,
  ): Promise<void> {
    const { id, version } = service;
    const number = (this.#writes += 1);
    const spec = numbered(change(service.spec), number);
    // Its user may not know yet whether the service was created.
    this.#acknowledge(id, numberOf(service.spec));
    const { unknown } = this.#writesOf(id);
    unknown.add(number);
    try {
      await control.updateService({ id, version, spec });
      this.#acknowledge(id, number);
    } catch (error) {
      if (!isUnknown(error)) unknown.delete(number);
      throw error;
    }
  }

  async #changeNode(control: ControlApi): Promise<void> {
    const { random, count } = this.#options;
    const { node } = random.pick(await control.listNodes());
    const change = random.pick<Partial<Node["spec"]>>([
      { availability: "drain" },
      { availability: "pause" },
      { availability: "active" },
      { labels: { zone: random.pick(["a", "b"]) } },
    ]);
    count(change.availability ?? "change a label");
    await this.#updateNode(control, node, change);
    if (change.labels !== undefined) await this.#changeProxies(control);
  }

  async #changeProxies(control: ControlApi): Promise<void> {
    this.#options.count("change the trusted proxies");
    const { version, spec } = await control.getCluster();
    const trustedProxies =
      version % 4 === 0 ? undefined : { subnets: [`192.0.2.${version % 256}`] };
    const rotate = { workerToken: false, managerToken: false };
    await control.updateCluster({ version, spec: { ...spec, trustedProxies }, rotate });
  }

  async #updateNode(control: ControlApi, node: Node, change: Partial<Node["spec"]>): Promise<void> {
    const { id, version, spec } = node;
    await control.updateNode({ id, version, spec: { ...spec, ...change } });
  }
}

function numbered(spec: ServiceSpec, number: number): ServiceSpec {
  return { ...spec, labels: { ...spec.labels, write: String(number) } };
}

function numberOf({ labels }: ServiceSpec): number {
  return Number(labels["write"]);
}

function isNotFound(error: unknown): boolean {
  return isControlError(error) && error.code === "not-found";
}

function isUnknown(error: unknown): boolean {
  return isControlError(error) && error.code === "unknown-outcome";
}
