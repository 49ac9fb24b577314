import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import { type Facts, flatten } from "../facts.ts";
import type { Copy } from "./copy.ts";
import { type ContainerEvent, inspectAll, read, watchEvents, withLabel } from "./engines.ts";
import { historyOf } from "./history.ts";
import { probe, probeObjects, type Replica, type Scene } from "./probe.ts";
import { type Model, type Phase, PHASES } from "./project.ts";

/** A project is at rest when nothing has happened for this time. */
const REST_MS = 2000;
const REST_TIMEOUT_MS = 180_000;
const PROBE_ATTEMPTS = 3;

/** Takes a project through its phases on one side, and records the facts. */
export class Trial {
  readonly facts: Facts = new Map();
  /** The output of the commands. */
  printed = "";
  readonly #copy: Copy;
  readonly #label: string;
  #model: Model;
  #events: ContainerEvent[] = [];
  /**
   * The volumes that containers had: by service and target, the socket of the Engine and the name.
   */
  readonly #volumes = new Map<string, readonly [string, string]>();

  constructor(copy: Copy, model: Model) {
    this.#copy = copy;
    this.#model = model;
    this.#label = `${copy.side.projectLabel}=${copy.project.name}`;
  }

  async run(): Promise<void> {
    const { side, project } = this.#copy;
    await using opened = new AsyncDisposableStack();
    this.#events = await watchEvents(side.hosts, this.#label, opened);
    // After a failure too, because other projects need the ports.
    opened.defer(async () => {
      await this.#copy.run(side.command("purge", project.name));
      await this.#rest("removal");
      this.#note("purge.volumes", await this.#leftVolumes());
    });
    const skipped: readonly Phase[] = project.without ?? this.#model["x-without"] ?? [];
    for (const phase of PHASES) {
      if (skipped.includes(phase)) continue;
      if (!(await this.#act(phase))) return;
      await this.#observe(phase);
    }
  }

  /** Resolves to whether the command has succeeded. */
  async #act(phase: Phase): Promise<boolean> {
    const { side, project } = this.#copy;
    if (phase === "crash") {
      // As the kernel does when memory runs out. After `docker kill`, the Engine would restart
      // nothing.
      const victims = (await this.#replicas())
        .filter(({ service }) => this.#model.services[service]?.["x-crash"] !== false)
        .filter(({ State }) => State.Status === "running" && State.Pid > 1);
      for (const { State } of victims) process.kill(State.Pid, "SIGKILL");
      // A busy Engine can show a dead container as running for longer than a rest.
      const hasDied = ({ Id }: Replica): boolean =>
        this.#events.some(({ Action, Actor }) => Action === "die" && Actor.ID === Id);
      await waitUntil(`the crash of ${project.name}`, () => victims.every(hasDied) || undefined, {
        timeoutMs: REST_TIMEOUT_MS,
      });
      return true;
    }
    if (phase === "change") this.#model = await this.#copy.select("changed");
    const argv = side.command(phase === "removal" ? "down" : "up", project.name);
    const { code, stdout, stderr } = await this.#copy.run(argv);
    this.printed += stdout + stderr;
    this.#note(`${phase}.status`, code === 0 ? "done" : "failed");
    return code === 0;
  }

  async #observe(phase: Phase): Promise<void> {
    const { side, project, root } = this.#copy;
    const scene = await this.#probeAll(phase);
    const serviceOf = ({ Actor }: ContainerEvent): string =>
      side.placeOf(Actor.Attributes, project.name).service;
    this.#note(phase, historyOf(phase, this.#events.splice(0), serviceOf, this.#model));
    for (const { key, host, Mounts } of scene.replicas) {
      for (const { Name, Destination } of Mounts.filter(({ Type }) => Type === "volume")) {
        this.#volumes.set(`${key}:${Destination}`, [host.engineSocket, Name]);
      }
    }
    if (phase === "start") this.#note("start", await probeObjects(scene));
    if (phase !== "removal") return;
    const networks = await read<unknown[]>(side.socketPath, `/networks?${withLabel(this.#label)}`);
    const files = await readdir(join(root, "host"), { recursive: true });
    this.#note("removal.left", {
      networks: networks?.length,
      volumes: await this.#leftVolumes(),
      files: files.filter((path) => path.includes(".mark-")).sort(),
    });
  }

  /** The number of starts and stops so far. The ends of health checks and probes do not count. */
  #changes(): number {
    return this.#events.filter(({ Action }) => Action !== "exec_die").length;
  }

  /**
   * On a busy machine, a project can seem to rest while a container is about to end. The probes
   * then run again.
   */
  async #probeAll(phase: Phase): Promise<Scene> {
    for (let attempt = 1; ; attempt++) {
      const replicas = await this.#rest(phase);
      const scene = { copy: this.#copy, model: this.#model, phase, replicas };
      const count = this.#changes();
      const probes = replicas.map(async (one) => [one.key, await probe(scene, one)] as const);
      const results = await Promise.allSettled(probes);
      const isDisturbed =
        count !== this.#changes() || results.some(({ status }) => status === "rejected");
      if (isDisturbed && attempt < PROBE_ATTEMPTS) continue;
      for (const [key, facts] of await Promise.all(probes)) this.#note(`${phase}.${key}`, facts);
      return scene;
    }
  }

  async #leftVolumes(): Promise<Record<string, string>> {
    const all = [...this.#volumes].map(async ([key, [socketPath, name]]) => {
      const volume = await read(socketPath, `/volumes/${name}`);
      return [key, volume === undefined ? "gone" : "kept"] as const;
    });
    return Object.fromEntries(await Promise.all(all));
  }

  /** Waits until no container starts or stops, and resolves to the containers. */
  #rest(phase: Phase): Promise<Replica[]> {
    const { side, project } = this.#copy;
    let [count, since] = [-1, 0];
    const look = async (): Promise<Replica[] | undefined> => {
      if (count !== this.#changes()) [count, since] = [this.#changes(), performance.now()];
      if (performance.now() - since < REST_MS) return undefined;
      const replicas = await this.#replicas();
      const running = replicas.filter(({ State }) => State.Status === "running");
      const isBusy =
        (phase === "removal" && replicas.length > 0) ||
        replicas.some(({ State }) => State.Status === "restarting") ||
        running.some((one) => this.#awaitsHealth(one)) ||
        (await side.hasWork(project.name, new Set(running.map(({ Id }) => Id))));
      if (isBusy) count = -1;
      return count === this.#changes() ? replicas : undefined;
    };
    const describe = async (): Promise<string> =>
      (await this.#replicas())
        .map(({ key, State }) => `${key} ${State.Status} ${State.Health?.Status ?? State.ExitCode}`)
        .join(", ");
    const options = { timeoutMs: REST_TIMEOUT_MS, pollMs: 500, describe };
    return waitUntil(`${project.name} to rest after its ${phase}`, look, options);
  }

  #awaitsHealth({ State: { Health }, service }: Replica): boolean {
    const awaited = this.#model.services[service]?.["x-await"];
    return awaited === undefined ? Health?.Status === "starting" : Health?.Status !== awaited;
  }

  async #replicas(): Promise<Replica[]> {
    const { side, project } = this.#copy;
    const lists = side.hosts.map(async (host) =>
      (await inspectAll(host, this.#label)).map((one) => ({
        ...one,
        ...side.placeOf(one.Config.Labels, project.name),
        host,
      })),
    );
    const all = (await Promise.all(lists)).flat();
    all.sort((a, b) => Date.parse(a.Created) - Date.parse(b.Created));
    const newest = [...new Map(all.map((one) => [`${one.service}.${one.slot}`, one])).values()];
    newest.sort((a, b) => a.slot.localeCompare(b.slot));
    return newest.map((one) => {
      const number = newest.filter(({ service }) => service === one.service).indexOf(one) + 1;
      return { ...one, key: number === 1 ? one.service : `${one.service}#${number}` };
    });
  }

  #note(key: string, value: unknown): void {
    const text = JSON.stringify(value)
      .replaceAll(this.#copy.root, "<root>")
      .replaceAll(/\b[0-9a-f]{12}\b/g, "<container>")
      .replaceAll(/"h[12]"/g, '"<host>"');
    for (const [path, fact] of flatten(key, JSON.parse(text))) {
      if (fact !== "{}") this.facts.set(path, fact);
    }
  }
}
