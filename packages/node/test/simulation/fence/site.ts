import { STANDBY_EVERY_LABEL, STANDBY_FAILOVER_LABEL } from "@waggle/swarm-state/internal";
import {
  type Labels,
  type ServiceSpec,
  type Task,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { createSimulatedSwarm } from "../../../src/testing/index.ts";
import type {
  SimulatedHost,
  SimulatedSwarm,
  SimulatedSwarmOptions,
} from "../../../src/testing/index.ts";
import { inNetwork, networkSpec } from "../service-specs.ts";
import { serviceOf, volume } from "../shop.ts";

// Nodes load this code on demand, and virtual time must not pass meanwhile.
await import("../../../src/protocols/volumes/client.ts");

const NAMES = ["data", "log"];
const WRITE_MS = 100;

export interface SiteOptions extends SimulatedSwarmOptions {
  /** The number of the host that gets the volumes. Default: the last. */
  readonly home?: number;
  readonly labels?: Labels;
}

/**
 * A database with automatic failover, and a client beside each of its tasks. A task confirms a
 * write if its response passes the fence of its host.
 */
export class Site {
  swarm!: SimulatedSwarm;
  /** The host that had the volumes first. */
  home!: SimulatedHost;
  /** The hosts on which tasks have started, in order. */
  readonly starts: SimulatedHost[] = [];
  /** The first breach of the rule: no task confirms a write after one has started elsewhere. */
  violation: string | undefined;
  /** The number of writes that a fence has kept from being confirmed. */
  fencedWrites = 0;
  readonly #running = new Map<string, { host: SimulatedHost; task: Task; order: number }>();

  static async start({ home, labels, ...options }: SiteOptions): Promise<Site> {
    const site = new Site();
    const swarm = await createSimulatedSwarm({
      ...options,
      onProgram: (host, { type, task }) => {
        if (type !== "start") site.#running.delete(task.id);
        else site.#running.set(task.id, { host, task, order: site.starts.push(host) });
        site.#write();
      },
    });
    site.swarm = swarm;
    site.home = swarm.host(home ?? swarm.hosts.length);
    await site.#deploy({
      [STANDBY_EVERY_LABEL]: "30s",
      [STANDBY_FAILOVER_LABEL]: "auto",
      ...labels,
    });
    for (const { fences } of swarm.hosts) fences.onChange = () => site.#write();
    site.#keepWriting();
    return site;
  }

  get control() {
    return this.swarm.leader!.manager!.control;
  }

  get view() {
    return this.swarm.leader?.manager?.store.view();
  }

  get volume(): Volume | undefined {
    return this.view && volumeNamed(this.view, "data");
  }

  get standby(): SimulatedHost {
    return this.swarm.hosts.find(({ nodeId }) => nodeId === this.volume?.standby?.copy?.nodeId)!;
  }

  /** The numbers of the hosts whose tasks answer now. */
  get answering(): number[] {
    return [...this.#running.values()].flatMap(({ host, task }) =>
      host.fences.letsPass(task) ? host.number : [],
    );
  }

  async update(change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    const { id, version, spec } = this.view!.byName("service", "db")!;
    await this.swarm.settle(this.control.updateService({ id, version, spec: change(spec) }));
  }

  /** Returns the virtual time until `isTrue`. */
  async until(what: string, isTrue: () => unknown, timeoutMs = 300_000): Promise<number> {
    for (let ms = 0; ms <= timeoutMs; ms += WRITE_MS) {
      if (isTrue()) return ms;
      await this.swarm.advance(WRITE_MS);
    }
    throw new Error(`waited in vain for ${what}: ${JSON.stringify(this.volume)}`);
  }

  untilArmed(): Promise<number> {
    const isHeld = (name: string) =>
      this.view && volumeNamed(this.view, name)?.standby?.lease?.state === "held";
    return this.until("the leases", () => NAMES.every(isHeld));
  }

  async #deploy(labels: Labels): Promise<void> {
    const { swarm, control } = this;
    const setOthers = async (availability: "pause" | "active"): Promise<void> => {
      for (const { nodeId = "" } of swarm.hosts.filter((host) => host !== this.home)) {
        const { id, version, spec } = this.view!.get("node", nodeId)!;
        await swarm.settle(control.updateNode({ id, version, spec: { ...spec, availability } }));
      }
    };
    await setOthers("pause");
    const network = await swarm.settle(control.createNetwork({ spec: networkSpec("back") }));
    const { spec } = serviceOf("db", { image: "postgres", mounts: NAMES.map(volume) });
    await swarm.settle(control.createService({ spec: inNetwork(spec, network) }));
    await this.until("the volume", () => this.volume?.isCreated);
    await setOthers("active");
    await this.update((current) => ({ ...current, labels: { ...current.labels, ...labels } }));
    await this.until("the copy", () => this.volume?.standby?.copy);
  }

  #keepWriting(): void {
    this.#write();
    this.swarm.setTimer(WRITE_MS, () => this.#keepWriting());
  }

  #write(): void {
    const nowMs = Math.floor(this.swarm.nowMs);
    for (const { host, task, order } of this.#running.values()) {
      for (const name of NAMES) host.tasks.volumes.contents.set(name, String(nowMs));
      const successor = this.starts.slice(order).find((other) => other !== host);
      if (!host.fences.letsPass(task)) this.fencedWrites += 1;
      else if (successor !== undefined) {
        this.violation ??= `${host.name} confirms a write at ${nowMs} ms, after a task has started on ${successor.name}`;
      }
    }
  }
}
