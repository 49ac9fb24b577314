import type { Client, FileJson, ServiceJson } from "@waggle/client";
import { messageOf } from "@waggle/node/internal";
import type { Random } from "@waggle/simkit";
import { type Kind, KINDS, Ledger, type Revision } from "./ledger.ts";
import { FIXED_SERVICES, NETWORKS, type Service, specOf, TARGET_PORT } from "./services.ts";
import type { Swarm } from "./swarm.ts";

/** Besides the fixed ones. */
const SERVICES_MAX = 5;
const CONFIGS_MAX = 30;
const REPLICAS_MAX = 3;

/**
 * Creates, updates and removes objects, and records each write. Names and ports are used only once.
 */
export class Users {
  readonly ledger = new Ledger();
  /** All services that were ever asked for. */
  readonly services = new Map<string, Service>();
  readonly #swarm: Swarm;
  #revision = 0;

  constructor(swarm: Swarm) {
    this.#swarm = swarm;
  }

  /** @throws if a write is not confirmed. */
  async deploy(random: Random): Promise<void> {
    for (const [name, options] of Object.entries(NETWORKS)) {
      await this.#createNetwork(name, options);
    }
    for (const service of FIXED_SERVICES) await this.#createService(service);
    for (let count = 0; count < SERVICES_MAX / 2; count++) {
      await this.#createService(this.#drawService(random));
    }
  }

  /**
   * Until `isOver`, one user changes a service every few seconds, and one writes configs more
   * often.
   */
  async work(random: Random, isOver: () => boolean): Promise<void> {
    const { run } = this.#swarm;
    const repeat = async (
      own: Random,
      pauseMs: number,
      change: (own: Random) => Promise<unknown>,
    ) => {
      for (let step = 0; !isOver(); step++) {
        await change(own.fork(String(step))).catch((error: unknown) =>
          run.note(`not confirmed: ${messageOf(error)}`),
        );
        await run.sleep(own.range(0, 2 * pauseMs));
      }
    };
    await run.all([
      repeat(random.fork("services"), 4_000, (own) => this.#changeService(own)),
      repeat(random.fork("configs"), 700, (own) => this.#changeConfig(own)),
    ]);
  }

  /** @throws if a write is not confirmed. */
  async removeAll(): Promise<void> {
    for (const kind of KINDS) {
      for (const name of this.ledger.names(kind)) await this.#remove(kind, name);
    }
  }

  createConfig(): Promise<unknown> {
    return this.#create("configs", `config${this.#revision}`, () => ({ Data: btoa("text") }));
  }

  async #changeConfig(random: Random): Promise<unknown> {
    const names = this.ledger.certain("configs");
    if (names.length <= random.integer(CONFIGS_MAX)) return this.createConfig();
    const name = random.pick(names);
    return random.chance(0.5)
      ? this.#remove("configs", name)
      : this.#update("configs", name, () => ({}));
  }

  async #changeService(random: Random): Promise<unknown> {
    const isOwn = (name: string): boolean => name.startsWith("service");
    const existing = this.ledger.names("services").filter(isOwn);
    for (const kind of ["secrets", "networks"] as const) {
      const unused = this.ledger
        .certain(kind)
        .find((name) => isOwn(name) && !existing.includes(name));
      if (unused !== undefined && random.chance(0.7)) await this.#remove(kind, unused);
    }
    if (existing.length <= random.integer(SERVICES_MAX)) {
      return this.#createService(this.#drawService(random));
    }
    const name = random.pick(this.ledger.certain("services").filter(isOwn));
    if (random.chance(0.35)) return this.#remove("services", name);
    const scale = { Mode: { Replicated: { Replicas: 1 + random.integer(REPLICAS_MAX) } } };
    const replacesTasks = random.chance(0.5);
    return this.#update("services", name, ({ TaskTemplate: template }, revision) =>
      replacesTasks ? { TaskTemplate: { ...(template as object), ForceUpdate: revision } } : scale,
    );
  }

  #drawService(random: Random): Service {
    const number = this.services.size;
    const name = `service${number}`;
    const networks = random.pick([[], [], ["plain"], ["encrypted"], ["plain", name]]);
    return {
      name,
      networks,
      image: random.pick(["process", "waggle-test:1"] as const),
      replicas: 1 + random.integer(REPLICAS_MAX),
      port: networks.length === 0 || random.chance(0.5) ? TARGET_PORT + number : undefined,
      order: random.pick(["start-first", "stop-first"] as const),
    };
  }

  async #createService(service: Service): Promise<void> {
    const { name } = service;
    this.services.set(name, service);
    if (service.networks.includes(name)) await this.#createNetwork(name, {});
    const secret = (await this.#create("secrets", name, () => ({ Data: btoa(name) }))) as {
      ID: string;
    };
    await this.#create("services", name, (revision) => specOf(service, revision, secret.ID));
  }

  #createNetwork(name: string, options: object): Promise<unknown> {
    return this.#create("networks", name, () => ({ Driver: "overlay", Options: options }));
  }

  #create(kind: Kind, name: string, spec: (revision: number) => object): Promise<unknown> {
    const revision = ++this.#revision;
    const body = { Name: name, Labels: { revision: String(revision) }, ...spec(revision) };
    return this.#write(kind, name, revision, (client) =>
      client.request("POST", `/${kind}/create`, { body }),
    );
  }

  /** One attempt only: the ledger records each write. */
  async #update(
    kind: "services" | "configs",
    name: string,
    change: (spec: Record<string, unknown>, revision: number) => object,
  ): Promise<unknown> {
    const found = await this.#swarm.ask<ServiceJson | FileJson>((client) =>
      client[kind].inspect(name),
    );
    const spec = found.Spec;
    const revision = ++this.#revision;
    const body = { ...spec, ...change(spec, revision), Labels: { revision: String(revision) } };
    const path = `/${kind}/${name}/update?version=${found.Version.Index}`;
    return this.#write(kind, name, revision, (client) => client.request("POST", path, { body }));
  }

  #remove(kind: Kind, name: string): Promise<unknown> {
    return this.#write(kind, name, "absent", (client) => client[kind].remove(name));
  }

  async #write(
    kind: Kind,
    name: string,
    revision: Revision,
    send: (client: Client) => Promise<unknown>,
  ): Promise<unknown> {
    this.#swarm.run.note(`write: ${kind}/${name} becomes ${revision}`);
    return this.ledger.write(kind, name, revision, () => this.#swarm.ask(send));
  }
}
