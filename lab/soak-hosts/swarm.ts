import type { Client, NodeJson } from "@waggle/client";
import { buildBaseline, HostSwarm, installProgram } from "@waggle/local-swarm/testing";
import { loadPostgresImage, loadTestImage, mountDisk } from "@waggle/test-hosts";
import { Laptop } from "./data/laptop.ts";
import { Machine, RELAY_HOST } from "./machine.ts";
import type { Run } from "./run.ts";

/** With fewer, the loss of one manager's data is the loss of the quorum. */
export const MANAGERS_MIN = 3;
/** A manager stores images only while 1 GB stays free. */
const DISK_MEGABYTES = 1_536;
/** The hosts whose memory is limited. */
export const SMALL_HOSTS = { h3: 1e9, h4: 1e9 };
const LAPTOP = "laptop";
const BASELINE_HOST = "h6";
const SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Creates five hosts with nodes, and a laptop. With `hasBaseline`, a sixth node runs the oldest
 * supported release.
 */
export function createCampaignHosts(
  hasBaseline: boolean,
  mixesEngines: boolean,
): Promise<HostSwarm> {
  return HostSwarm.create({
    managers: MANAGERS_MIN,
    workers: hasBaseline ? 3 : 2,
    clients: [LAPTOP],
    enginePaths: mixesEngines ? { h2: SYSTEM_PATH, h4: SYSTEM_PATH } : undefined,
    memoryBytes: SMALL_HOSTS,
    program: async (folder) => [process.execPath, await installProgram(folder)],
    keepsTasks: true,
    nodeOptions: async ({ host }) => {
      const network = host.name === RELAY_HOST ? ["--no-overlay"] : [];
      return {
        flags: [...network, "--resume-tasks=safe", "--store-secrets"],
        ...(host.name === BASELINE_HOST && { program: [process.execPath, await buildBaseline()] }),
        ...(MOVING_HOSTS.includes(host.name) && { listenAddress: "" }),
      };
    },
  });
}

/**
 * Their nodes start without `--listen-addr`, as those of `machine add` do, so they follow a new
 * address.
 */
export const MOVING_HOSTS: readonly string[] = ["h2", "h4", RELAY_HOST];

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
   * Gives each host its images and a disk. Only the laptop has the image of the database, so the
   * managers store it.
   */
  async install({ hosts, machines, program }: HostSwarm): Promise<void> {
    const { run, unlockKeys } = this;
    await loadTestImage(hosts.all);
    this.#laptop = new Laptop(run, hosts.get(LAPTOP), program);
    await loadPostgresImage(this.laptop.host);
    for (const machine of machines) {
      const disk = await mountDisk(machine.host, machine.host.name, DISK_MEGABYTES);
      this.machines.push(new Machine({ ...machine, run, disk, unlockKeys }));
    }
  }

  /**
   * The next manager whose node has a process. That one may be frozen or cut off. Without one, any
   * manager.
   */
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
