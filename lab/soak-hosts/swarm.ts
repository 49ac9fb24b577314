import { execFile } from "node:child_process";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import type { Client, NodeJson } from "@waggle/client";
import { formSwarm } from "@waggle/local-swarm/testing";
import { type Hosts, loadPostgresImage, loadTestImage, mountDisk } from "@waggle/test-hosts";
import { Laptop } from "./data/laptop.ts";
import { Machine } from "./machine.ts";
import type { Run } from "./run.ts";

/** With fewer, the loss of one manager's data is the loss of the quorum. */
export const MANAGERS_MIN = 3;
/** A manager stores images only while 1 GB stays free. */
const DISK_MEGABYTES = 1_536;
export const LAPTOP = "laptop";

/** The machines of a campaign, and the way to their managers. */
export class Swarm {
  readonly run: Run;
  readonly machines: Machine[] = [];
  readonly unlockKeys = new Set<string>();
  /** All tasks that a check has seen. */
  readonly taskIds = new Set<string>();
  #requests = 0;
  #laptop: Laptop | undefined;

  constructor(run: Run) {
    this.run = run;
  }

  get managers(): Machine[] {
    return this.machines.filter(({ role }) => role === "manager");
  }

  get laptop(): Laptop {
    if (this.#laptop === undefined) throw new Error("the swarm is not installed");
    return this.#laptop;
  }

  /**
   * Installs the program, the image and a disk on each host. The last one gets the program of the commit `earlier`. Only
   * the laptop has the image of the database, so the managers store it.
   */
  async install(hosts: Hosts, earlier: string | undefined): Promise<void> {
    const { run, unlockKeys } = this;
    const current = await buildCopy(hosts.get("h1").directory);
    await loadTestImage(hosts.all);
    this.#laptop = new Laptop(run, hosts.get(LAPTOP), current);
    await loadPostgresImage(this.laptop.host);
    const servers = hosts.all.filter(({ name }) => name !== LAPTOP);
    for (const host of servers) {
      const disk = await mountDisk(host, host.name, DISK_MEGABYTES);
      const isEarlier = earlier !== undefined && host === servers.at(-1);
      const program = isEarlier ? await buildCommit(earlier, host.directory) : current;
      this.machines.push(new Machine({ run, host, disk, program, isEarlier, unlockKeys }));
    }
  }

  async form(): Promise<void> {
    await this.run.all(this.machines.map((machine) => machine.start()));
    for (const machine of this.machines.slice(0, MANAGERS_MIN)) machine.role = "manager";
    const nodes = this.machines.map(({ node }) => node);
    await formSwarm(nodes.slice(0, MANAGERS_MIN), nodes.slice(MANAGERS_MIN));
  }

  /** The next manager whose node has a process. That one may be frozen or cut off. Without one, any manager. */
  nextManager(): Machine {
    const running = this.managers.filter(({ node }) => node.pid !== undefined);
    return running[this.#requests++ % running.length] ?? this.managers[0]!;
  }

  ask<T>(request: (client: Client) => Promise<T>): Promise<T> {
    return this.nextManager().ask(request);
  }

  nodes(): Promise<NodeJson[]> {
    return this.ask((client) => client.nodes.list());
  }

  leader(): Promise<Machine> {
    return this.run.until("a leader", async () => {
      const leader = (await this.nodes()).find((node) => node.ManagerStatus?.Leader === true);
      const machine = this.machines.find(({ name }) => name === leader?.Description.Hostname);
      if (machine === undefined) throw new Error("no node is listed as the leader");
      return machine;
    });
  }
}

/** A build first deletes the former one. So campaigns build one after the other, and each runs its own copy. */
async function buildCopy(folder: string): Promise<string[]> {
  const script = '"$1" bundler/bundle.mjs && cp -r bin bundle package.json "$2"';
  await promisify(execFile)(
    "flock",
    ["bundler", "sh", "-c", script, "sh", process.execPath, folder],
    {
      cwd: resolve(import.meta.dirname, "../../apps/swarm-node"),
    },
  );
  return [process.execPath, join(folder, "bin/swarm-node.cjs")];
}

/** Needs the history of this repository, and npm's registry. */
async function buildCommit(commit: string, parent: string): Promise<string[]> {
  const folder = join(parent, "earlier");
  const script =
    'mkdir "$2" && git archive -o "$2.tar" "$3" && tar -xf "$2.tar" -C "$2" && "$1" "$2/apps/swarm-node/bundler/bundle.mjs"';
  await promisify(execFile)("sh", ["-c", script, "sh", process.execPath, folder, commit], {
    cwd: resolve(import.meta.dirname, "../.."),
  });
  return [process.execPath, join(folder, "apps/swarm-node/bin/swarm-node.cjs")];
}
