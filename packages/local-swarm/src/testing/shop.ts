import { randomBytes } from "node:crypto";
import { cp, mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { lines } from "./docker-cli.ts";
import { findLeftovers, type Traces } from "./host-traces.ts";
import type { HostSwarm } from "./host-swarm.ts";
import type { Machine } from "./orchestrator.ts";
import { waitUntil } from "./wait-until.ts";

const EXAMPLE = resolve(import.meta.dirname, "../../../../examples/shop");
const PORT = 8080;
const SERVICES = 5;
/** Shorter than the timeout of a test, so that the error says what was missing. */
const TIMEOUT_MS = 120_000;
/** Each check starts programs. More frequent checks would slow down the stack itself. */
const POLL_MS = 300;
const REQUEST_INTERVAL_MS = 50;

/** A task of the stack that should run. */
export interface ShopTask {
  readonly id: string;
  /** Without the name of the stack. */
  readonly service: string;
  /** Name of the machine. */
  readonly node: string;
}

export interface ShopOptions {
  readonly swarm: HostSwarm;
  /** For the files of the example, a password and the data of the database. */
  readonly directory: string;
  /** Changes of services compared with the example, in the format of a stack file. */
  readonly services?: Readonly<Record<string, unknown>>;
  /** Ends all waiting. */
  readonly signal?: AbortSignal;
}

/** Uses the stack of `examples/shop` on a swarm as users do, with `docker` and `curl`. */
export class Shop {
  readonly #options: ShopOptions;
  readonly #folder: string;

  private constructor(options: ShopOptions) {
    this.#options = options;
    this.#folder = join(options.directory, "shop");
  }

  static async create(options: ShopOptions): Promise<Shop> {
    const shop = new Shop(options);
    await shop.#writeFiles();
    return shop;
  }

  /** The files of the stack, for `docker stack deploy`. */
  get files(): readonly string[] {
    return [join(this.#folder, "stack.yaml"), join(this.#folder, "stack.hosts.yaml")];
  }

  /** Deploys the stack with these changes. Does not wait for its tasks. */
  async deploy(environment: Readonly<Record<string, string>> = {}): Promise<void> {
    const files = this.files.flatMap((file) => ["-c", file]);
    await this.#docker(["stack", "deploy", ...files, "shop"], environment);
  }

  /** Removes the stack. Does not wait until its tasks have stopped. */
  async remove(): Promise<void> {
    await this.#docker(["stack", "rm", "shop"]);
  }

  /**
   * Resolves when nothing of the stack is left on the hosts, except for its volume, which Docker
   * keeps.
   */
  async isGone(before: readonly Traces[]): Promise<void> {
    const { swarm } = this.#options;
    await this.#wait("the stack to leave nothing but its volume", async () => {
      const left = await Promise.all(
        swarm.machines.map((machine, index) => findLeftovers(machine, before[index]!)),
      );
      const others = [...left.flat(), ...(await swarm.filesInMemory())].filter(
        (line) => line !== "volume shop_data",
      );
      if (others.length > 0) throw new Error(others.join("\n"));
      return true;
    });
  }

  /** Resolves when all replicas of all services run and are healthy. */
  async allRun(): Promise<readonly ShopTask[]> {
    return this.#wait("all services of the stack to run", async () => {
      const format = ["--format", "{{.Replicas}}"];
      const replicas = lines(await this.#docker(["stack", "services", "shop", ...format]));
      const areUp = replicas.every((text) => {
        const [running, wanted] = text.split("/");
        return running === wanted && wanted !== "0";
      });
      return areUp && replicas.length === SERVICES ? this.tasks() : undefined;
    });
  }

  async tasks(): Promise<readonly ShopTask[]> {
    const format = ["--format", "{{.ID}} {{.Name}} {{.Node}}"];
    const filter = ["--no-trunc", "--filter", "desired-state=running"];
    return lines(await this.#docker(["stack", "ps", ...filter, ...format, "shop"])).map((line) => {
      const [id = "", name = "", node = ""] = line.split(" ");
      return { id, service: name.replace(/^shop_/, "").replace(/\..*/, ""), node };
    });
  }

  /** Resolves when the update of a service has ended. @throws if it was not completed. */
  async updated(service: string): Promise<void> {
    const format = ["--format", "{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}"];
    const state = await this.#wait(`the update of ${service}`, async () => {
      const said = (
        await this.#docker(["service", "inspect", ...format, `shop_${service}`])
      ).trim();
      return said === "updating" || said === "" ? undefined : said;
    });
    if (state !== "completed") throw new Error(`the update of ${service} ended as ${state}`);
  }

  /**
   * Sends a request from another machine to the published port of this one.
   * @throws if the response is not successful.
   */
  async ask(machine: Machine, path: string, body?: string): Promise<Record<string, unknown>> {
    const url = `http://${machine.host.address}:${PORT}${path}`;
    const data = body === undefined ? [] : ["--data", body];
    const limits = ["--silent", "--show-error", "--fail", "--max-time", "5"];
    const { running } = this.#options.swarm;
    const client = running.find((other) => other !== machine) ?? machine;
    const answer = await client.host.run(["curl", ...limits, ...data, url]);
    return JSON.parse(answer) as Record<string, unknown>;
  }

  /**
   * Sends requests to all machines round-robin until the promise is settled. Resolves to the number
   * of answers.
   * @throws if
   * one does not answer.
   */
  async askUntil(done: Promise<unknown>): Promise<number> {
    const { machines } = this.#options.swarm;
    const ending = done.then(() => "done" as const);
    for (let count = 0; ; count += 1) {
      const machine = machines[count % machines.length]!;
      if ((await Promise.race([ending, this.ask(machine, "/")])) === "done") return count;
      await sleep(REQUEST_INTERVAL_MS);
    }
  }

  /** Resolves when the order is packed. This needs web, api, worker and database. */
  async packed(machine: Machine, order: number): Promise<void> {
    await this.#wait(`order ${order} to be packed`, async () => {
      const { state } = await this.ask(machine, `/orders/${order}`);
      return state === "packed" ? true : undefined;
    });
  }

  async #writeFiles(): Promise<void> {
    await cp(EXAMPLE, this.#folder, { recursive: true });
    await writeFile(join(this.#folder, "database-password.txt"), randomBytes(16).toString("hex"));
    const data = join(this.#options.directory, "shop-data");
    await mkdir(data);
    // Replaces stack.shared.yaml. Test hosts share the files of this machine, so they need no NFS
    // server.
    const options = { type: "none", o: "bind", device: data };
    const volumes = { data: { driver_opts: options } };
    const { services = {} } = this.#options;
    await writeFile(this.files[1]!, JSON.stringify({ version: "3.8", services, volumes }));
  }

  #docker(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
    this.#options.signal?.throwIfAborted();
    return this.#options.swarm.docker(args, { env });
  }

  #wait<T>(what: string, probe: () => Promise<T | undefined>): Promise<T> {
    const { signal } = this.#options;
    const describe = async (): Promise<string> => {
      const format = ["--format", "{{.Name}} on {{.Node}}: {{.CurrentState}} {{.Error}}"];
      return `\n${await this.#docker(["stack", "ps", "--no-trunc", ...format, "shop"])}`;
    };
    return waitUntil(what, probe, { timeoutMs: TIMEOUT_MS, pollMs: POLL_MS, describe, signal });
  }
}
