import { defaultServiceSpec, defaultTaskSpec, volumeNamed } from "@waggle/swarm-state";
import { STANDBY_EVERY_LABEL } from "@waggle/swarm-state/internal";
import type { ServiceSpec, Volume } from "@waggle/swarm-state";
import { expect } from "vitest";
import { EPOCH_MS } from "../../src/testing/host.ts";
import type { SimulatedHost } from "../../src/testing/index.ts";
import { type Scenario, startScenario } from "./scenario.ts";

const NAMES = ["data", "log"];

/** A service on a worker that writes the same rising number to its two volumes. */
export class Database {
  readonly run: Scenario;
  /** The time of each write. Its place in the list is its number. */
  readonly #writes: number[] = [];

  #lastWriter: SimulatedHost | undefined;
  /** The number that the task has found when it last came to another host. */
  foundAtStart = -1;

  /** Only the first worker can take the service at first. */
  static async start(managers: number, workers: number, every?: string): Promise<Database> {
    const run = await startScenario(managers, workers);
    const database = new Database(run);
    const others = Array.from({ length: workers - 1 }, (_, at) => managers + 2 + at);
    for (const number of others) await run.changeNode(number, { availability: "pause" });
    await run.settle(run.control.createService({ spec: database.spec(every) }));
    await database.until(() => NAMES.every((name) => database.volume(name)?.isCreated));
    for (const number of others) await run.changeNode(number, { availability: "active" });
    if (every !== undefined) await database.untilCopied();
    return database;
  }

  private constructor(run: Scenario) {
    this.run = run;
  }

  get home(): SimulatedHost {
    return this.#hostOf(this.volume()?.nodeId);
  }

  get standby(): SimulatedHost {
    return this.#hostOf(this.volume()?.standby?.copy?.nodeId);
  }

  /** The hosts on which a task runs. */
  get writers(): SimulatedHost[] {
    return this.run.swarm.hosts.filter(({ tasks }) => tasks.running().length > 0);
  }

  /** The numbers of the hosts, once for each store. */
  get stores(): number[] {
    return this.run.swarm.hosts.flatMap(({ number, tasks }) =>
      Array.from(tasks.volumes.stores.copies, () => number),
    );
  }

  spec(every?: string, names = NAMES): ServiceSpec {
    const mounts = names.map(
      (source) => ({ type: "volume", source, target: `/${source}`, readOnly: false }) as const,
    );
    const task = defaultTaskSpec({ image: "postgres", mounts, env: ["SIMULATED_STOP_MS=100"] });
    return defaultServiceSpec({
      name: "db",
      labels:
        every === undefined ? { "waggle.pin-volumes": "true" } : { [STANDBY_EVERY_LABEL]: every },
      task: {
        ...task,
        placement: { ...task.placement, constraints: ["node.role==worker"] },
        restart: { ...task.restart, delayMs: 100 },
      },
    });
  }

  async update(spec: ServiceSpec): Promise<void> {
    const { id, version } = this.run.swarm.leader!.manager!.store.view().byName("service", "db")!;
    await this.run.settle(this.run.control.updateService({ id, version, spec }));
  }

  volume(name = "data"): Volume | undefined {
    const view = this.run.swarm.leader?.manager?.store.view();
    return view && volumeNamed(view, name);
  }

  async status(name = "data") {
    return (await this.run.settle(this.run.control.getVolume(name))).standby;
  }

  failOver(): Promise<Volume> {
    return this.run.settle(this.run.control.failoverVolume({ name: "data" }));
  }

  moveTo({ nodeId = "" }: SimulatedHost): Promise<Volume> {
    return this.run.settle(this.run.control.moveVolume({ name: "data", nodeId, replace: true }));
  }

  /** The number in both volumes of the host. */
  numberOn({ tasks }: SimulatedHost): number {
    return numberIn(NAMES.map((name) => tasks.volumes.contents.get(name)));
  }

  /** The last write up to this time. */
  numberAt(atMs: number): number {
    return this.#writes.findLastIndex((each) => each <= atMs);
  }

  /**
   * Lets the tasks write until the condition holds. Checks after each step that the recorded copy
   * is whole.
   */
  until(isTrue: () => boolean | undefined, stepMs = 100): Promise<number> {
    return this.run.timeUntil(() => {
      this.#checkCopy();
      if (isTrue() === true) return true;
      for (const host of this.writers) {
        this.#noteWriter(host);
        const number = this.#writes.push(this.#nowMs) - 1;
        for (const name of NAMES) host.tasks.volumes.contents.set(name, number.toString(36));
      }
      return false;
    }, stepMs);
  }

  async work(ms: number): Promise<void> {
    const endMs = this.run.swarm.nowMs + ms;
    await this.until(() => this.run.swarm.nowMs >= endMs);
  }

  /** Waits for the record of a copy that shows a later instant than now. */
  async untilCopied(): Promise<void> {
    const nowMs = this.#nowMs;
    await this.until(() => (this.volume()?.standby?.copy?.atMs ?? 0) > nowMs);
  }

  /** Waits until the move has ended, and the only task runs on this host. */
  async untilOn(host: SimulatedHost): Promise<void> {
    await this.until(() => this.volume() !== undefined && this.volume()?.move === undefined);
    expect([this.volume()?.failure, this.home.number]).toEqual([undefined, host.number]);
    await this.run.timeUntil(() => this.writers.length === 1 && this.writers[0] === host);
    this.#noteWriter(host);
  }

  get #nowMs(): number {
    return EPOCH_MS + this.run.swarm.nowMs;
  }

  #noteWriter(host: SimulatedHost): void {
    if (host !== this.#lastWriter) this.foundAtStart = this.numberOn(host);
    this.#lastWriter = host;
  }

  #checkCopy(): void {
    const { copy } = this.volume()?.standby ?? {};
    const host = this.run.swarm.hosts.find(({ nodeId }) => nodeId === copy?.nodeId);
    if (copy === undefined || host === undefined || copy.isLost === true) return;
    const { files } = host.tasks.volumes.stores.copies.get(copy.storeId) ?? {};
    const number = numberIn(NAMES.map((name) => files?.[name]?.content));
    // The time of a copy does not include the way of its answer.
    if (!(number >= this.numberAt(copy.atMs - 200))) {
      throw new Error(`the copy has write ${number}, and is older than shown`);
    }
  }

  #hostOf(id: string | undefined): SimulatedHost {
    return this.run.swarm.hosts.find(({ nodeId }) => nodeId === id)!;
  }
}

function numberIn([data, log]: readonly (string | undefined)[]): number {
  if (data === undefined || data !== log) {
    throw new Error(`data has "${data}", and log has "${log}"`);
  }
  return data === "" ? -1 : Number.parseInt(data, 36);
}
