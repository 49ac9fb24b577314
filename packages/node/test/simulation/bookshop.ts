import type { DeployRequest, HistoryEntry, StackSpec } from "@waggle/swarm-manager";
import type { VolumeRestoreRequest } from "@waggle/swarm-manager";
import { STANDBY_EVERY_LABEL, STANDBY_KEEP_LABEL } from "@waggle/swarm-state/internal";
import {
  type Deployment,
  type Task,
  type View,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import type { ProgramEvent, SimulatedHost } from "../../src/testing/index.ts";
import { type Scenario, startScenario } from "./scenario.ts";
import { networkSpec } from "./service-specs.ts";
import { serviceOf, volume } from "./shop.ts";

export const [DATA, LOG, UPLOADS] = ["shop_data", "shop_log", "shop_uploads"];

/** Managers load this code on demand, and virtual time must not pass meanwhile. */
await import("../../src/protocols/volumes/client.ts");

/** One revision of the stack. */
export interface Edition {
  /** That of the API. Default: 1. */
  readonly version?: number;
  /** The text that the migration of this revision writes. Default: it has no migration. */
  readonly migratesTo?: string;
  /** How long the migration runs. Default: 100. */
  readonly migrationMs?: number;
  /** The tag of the database's image. Default: 1. */
  readonly database?: number;
  /** Default: `10s`. With `null`, there is no standby. */
  readonly every?: string | null;
  /** Default: `7d`. With `null`, there are no points. */
  readonly keep?: string | null;
  readonly isApiBroken?: boolean;
  /** Whether the API has a volume of its own. */
  readonly hasUploads?: boolean;
}

/**
 * The stack `shop`: an API, its migration, and a database with two volumes. Only tests and
 * migrations write to these.
 */
export class Bookshop {
  readonly run: Scenario;
  /** The tasks whose programs run, by their ids. */
  readonly running = new Map<string, Task>();
  /** Each start of a program, as `SERVICE:VERSION`. */
  readonly starts: string[] = [];
  /** Called after each start of a program. */
  onStart: () => void = () => undefined;
  #homeId = "";

  /** The database is on a worker, or on the only node. It begins with the text `first`. */
  static async start(managers: number, workers: number, first: Edition = {}) {
    const opened: Bookshop[] = [];
    const run = await startScenario(managers, workers, undefined, {
      onProgram: (host, event) => {
        for (const each of opened) each.#onProgram(host, event);
      },
    });
    const shop = new Bookshop(run);
    opened.push(shop);
    await shop.deploy(first);
    if (first.every !== null) await shop.mark("first");
    return shop;
  }

  private constructor(run: Scenario) {
    this.run = run;
  }

  get view(): View | undefined {
    return this.run.swarm.leader?.manager?.store.view();
  }

  /** The host of the database. It is remembered for times without a leader. */
  get home(): SimulatedHost {
    this.#homeId = this.volume()?.nodeId ?? this.#homeId;
    return this.hostOf(this.#homeId);
  }

  get standby(): SimulatedHost {
    return this.hostOf(this.volume()?.standby?.copy?.nodeId);
  }

  get storeId(): string {
    return this.volume()?.standby?.copy?.storeId ?? "";
  }

  get deployment(): Deployment | undefined {
    return this.view?.byName("stack", "shop")?.deployment;
  }

  hostOf(id: string | undefined): SimulatedHost {
    return this.run.swarm.hosts.find(({ nodeId }) => nodeId === id)!;
  }

  volume(name = DATA): Volume | undefined {
    return this.view && volumeNamed(this.view, name);
  }

  /** What the host has in the two volumes of the database. */
  texts(host = this.home): (string | undefined)[] {
    return [DATA, LOG].map((name) => host.tasks.volumes.contents.get(name));
  }

  /** What restores and failovers have set aside on the host. */
  asides(host = this.home): string[] {
    const all = [...host.tasks.volumes.contents];
    return all.filter(([name]) => name.includes("-before-")).map(([, text]) => text);
  }

  write(text: string): void {
    for (const name of [DATA, LOG]) this.home.tasks.volumes.contents.set(name, text);
  }

  /** Writes the text, and returns the id of the first point that has it. */
  async mark(text: string): Promise<string> {
    this.write(text);
    const copy = () =>
      this.storeId === "" ? undefined : this.standby.tasks.volumes.stores.copies.get(this.storeId);
    await this.run.timeUntil(() => copy()?.files[DATA]?.content === text, 250);
    await this.run.advance(500);
    return copy()?.id ?? "";
  }

  async history(name = DATA): Promise<readonly HistoryEntry[]> {
    return (await this.run.settle(this.run.control.getVolumeHistory(name))).entries;
  }

  beginRestore(request: Partial<VolumeRestoreRequest>): Promise<Volume> {
    return this.run.settle(this.run.control.restoreVolume({ name: DATA, ...request }));
  }

  /** Returns the failure, if there is one. */
  async restore(request: Partial<VolumeRestoreRequest>): Promise<string | undefined> {
    return this.untilMoved((await this.beginRestore(request)).name);
  }

  /** Waits for the end of a move, restore or failover. Returns its failure, if there is one. */
  async untilMoved(name = DATA): Promise<string | undefined> {
    await this.run.timeUntil(() => this.volume(name) !== undefined && !this.volume(name)?.move);
    return this.volume(name)?.failure;
  }

  /** The programs that run, as `SERVICE:VERSION`. */
  programs(): string[] {
    return [...this.running.values()].map(programOf).sort();
  }

  async untilRunning(...programs: string[]): Promise<void> {
    await this.run.timeUntil(() => this.programs().join() === programs.join());
  }

  submit(request: Omit<DeployRequest, "name">): Promise<Deployment> {
    // The tests end standbys on purpose.
    const defaults = { name: "shop", accept: ["standby-ends"] };
    return this.run.settle(this.run.control.deployStack({ ...defaults, ...request }));
  }

  /** Returns the latest deployment when it has ended, which may be an automatic rollback. */
  async deploy(edition: Edition, more: Partial<DeployRequest> = {}): Promise<Deployment> {
    await this.submit({ spec: this.spec(edition), ...more });
    return this.untilDeployed();
  }

  async untilDeployed(): Promise<Deployment> {
    await this.run.timeUntil(() => (this.deployment?.state ?? "deploying") !== "deploying");
    return this.deployment!;
  }

  spec({ version = 1, database = 1, every = "10s", keep = "7d", ...edition }: Edition): StackSpec {
    const labels = {
      ...(every !== null && { [STANDBY_EVERY_LABEL]: every }),
      ...(every !== null && keep !== null && { [STANDBY_KEEP_LABEL]: keep }),
    };
    const env = [`VERSION=${version}`, "SIMULATED_STOP_MS=300"];
    const mounts = [volume(DATA), volume(LOG)];
    const ofDatabase = [`VERSION=${database}`, "SIMULATED_STOP_MS=100"];
    const db = serviceOf(
      "shop_db",
      { image: `postgres:${database}`, env: ofDatabase, mounts },
      { labels },
    );
    const hasWorkers = [...this.view!.list("node")].some(({ spec }) => spec.role === "worker");
    const constraints = hasWorkers ? ["node.role==worker"] : [];
    const task = { ...db.spec.task, placement: { ...db.spec.task.placement, constraints } };
    const flaw = edition.isApiBroken ? ["SIMULATED_RUN_MS=100", "SIMULATED_EXIT_CODE=1"] : [];
    const migration = serviceOf("shop_job", {
      env: [
        ...env,
        `SIMULATED_RUN_MS=${edition.migrationMs ?? 100}`,
        `MIGRATES_TO=${edition.migratesTo}`,
      ],
    });
    return {
      services: [
        { ...db, spec: { ...db.spec, task }, preStart: [] },
        {
          ...serviceOf(
            "shop_api",
            { env: [...env, ...flaw], ...(edition.hasUploads && { mounts: [volume(UPLOADS)] }) },
            edition.hasUploads ? { labels } : {},
          ),
          dependsOn: [
            { service: "shop_db", condition: "healthy", isRequired: true, restarts: false },
          ],
          preStart: edition.migratesTo === undefined ? [] : [migration],
        },
      ],
      networks: [networkSpec("shop_default")],
      secrets: [],
      configs: [],
    };
  }

  #onProgram({ tasks }: SimulatedHost, { type, task, volumes }: ProgramEvent): void {
    this.running.delete(task.id);
    if (type !== "start") return;
    this.running.set(task.id, task);
    this.starts.push(programOf(task));
    const { contents } = tasks.volumes;
    for (const { name } of volumes) if (contents.get(name) === "") contents.set(name, "first");
    const text = variableOf(task, "MIGRATES_TO");
    if (text !== undefined) this.write(text);
    this.onStart();
  }
}

function programOf(task: Task): string {
  return `${task.service.name.replace("shop_", "")}:${variableOf(task, "VERSION")}`;
}

function variableOf({ spec }: Task, name: string): string | undefined {
  return spec.container.env.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
}
