import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client, ServiceSpecJson, StandbyCopyJson } from "@waggle/client";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import {
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "@waggle/swarm-state/internal";
import { loadPostgresImage } from "@waggle/test-hosts";
import { volumeFolder } from "../../support/stores.ts";
import { installNode } from "../built-node.ts";
import { watchMemory } from "../watch-memory.ts";

/** So long that a slow pause is measured, and does not fail. */
const MAX_PAUSE = "2m";
const [OFTEN_MS, RARELY_MS] = [2_000, 86_400_000];
const WORKERS = { plain: "h4", standby: "h5", xfs: "h6" } as const;

export const WAIT = { timeoutMs: 1_800_000, pollMs: 250 };

/**
 * Three managers without Engines, and a worker for each role. Each service has one volume, which
 * has its name.
 */
export class Site {
  readonly swarm: HostSwarm;
  readonly api: Client;
  /** For how long the next copies keep points in time. Default: they keep none. */
  keep: string | undefined;

  private constructor(swarm: HostSwarm) {
    this.swarm = swarm;
    this.api = swarm.managers[0]!.node.client;
  }

  /** The hosts are removed with `opened`. */
  static async start(opened: AsyncDisposableStack, megabytes: number): Promise<Site> {
    const swarm = await HostSwarm.create({
      ...{ managers: 3, workers: 3, engines: Object.values(WORKERS), program: installNode },
      nodeOptions: ({ host }) => ({ flags: [`--metrics-addr=${host.address}`] }),
    });
    const site = new Site(opened.use(swarm));
    const { host } = site.worker("xfs");
    const file = join(host.directory, "xfs.image");
    await host.stopEngine();
    await host.run([
      "mkfs.xfs",
      "-q",
      "-m",
      "reflink=1",
      "-d",
      `file,name=${file},size=${3 * megabytes + 4_000}m`,
    ]);
    // The Engine binds its whole folder onto itself, which would hide a mount below it.
    await host.run(["mount", "-o", "loop", file, join(volumeFolder(host), "..")]);
    await host.startEngine();
    await Promise.all([swarm.start(), loadPostgresImage(swarm.workers.map((each) => each.host))]);
    return site;
  }

  /** As {@link start}, with only the workers `plain` and `standby`. */
  static async startPair(opened: AsyncDisposableStack, { hasSsh = false } = {}): Promise<Site> {
    const engines = [WORKERS.plain, WORKERS.standby];
    const swarm = await HostSwarm.create({
      managers: 3,
      workers: 2,
      engines,
      ownFiles: hasSsh ? [WORKERS.standby] : [],
      program: installNode,
    });
    const site = new Site(opened.use(swarm));
    await Promise.all([swarm.start(), loadPostgresImage(swarm.workers.map((each) => each.host))]);
    return site;
  }

  worker(role: keyof typeof WORKERS): Machine {
    return this.swarm.workers.find(({ host }) => host.name === WORKERS[role])!;
  }

  /**
   * Starts a service on `source`, and lets it also run on the standby's node. Resolves to its
   * container.
   */
  async run(
    Name: string,
    source: Machine,
    spec: Pick<ServiceSpecJson, "EndpointSpec"> & { Args: string[] },
  ): Promise<string> {
    const { Args, EndpointSpec } = spec;
    const Mounts = [{ Type: "volume" as const, Source: Name, Target: "/var/lib/postgresql/data" }];
    // An earlier service of this name may have been allowed elsewhere.
    for (const worker of this.swarm.workers) await this.allow(Name, worker, worker === source);
    await this.api.services.create({
      Name,
      Labels: { "waggle.pin-volumes": "true" },
      EndpointSpec,
      TaskTemplate: {
        ContainerSpec: { Image: "waggle-postgres:1", Args, Mounts },
        Placement: { Constraints: [`node.labels.${Name}==true`] },
      },
    });
    const find = async () =>
      (await source.host.docker(["ps", "--quiet", `--filter=volume=${Name}`])).trim() || undefined;
    const container = await waitUntil(`${Name} to start`, find);
    await this.allow(Name, this.worker("standby"));
    return container;
  }

  async allow(service: string, { host }: Machine, isAllowed = true): Promise<void> {
    await this.api.nodes.update(host.name, (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, [service]: String(isAllowed) },
    }));
  }

  /** Without `every`, the service has no standby. */
  async setEvery(service: string, every?: string): Promise<void> {
    const standby = every && { [STANDBY_EVERY_LABEL]: every, [STANDBY_MAX_PAUSE_LABEL]: MAX_PAUSE };
    const points = this.keep && { [STANDBY_KEEP_LABEL]: this.keep };
    await this.api.services.update(service, (spec) => ({
      ...spec,
      Labels: { "waggle.pin-volumes": "true", ...standby, ...points },
    }));
  }

  /**
   * Makes exactly one copy. It asks for frequent copies until the leader has begun one, and then
   * for rare ones. `onStart` runs just before that.
   */
  async copy(name: string, onStart?: () => void): Promise<StandbyCopyJson> {
    const standby = async () => (await this.api.volumes.inspect(name)).Standby;
    const wait = { ...WAIT, pollMs: 100, describe: async () => JSON.stringify(await standby()) };
    const untilEvery = async (everyMs: number): Promise<void> => {
      await this.setEvery(name, `${everyMs}ms`);
      await waitUntil(
        "the setting",
        async () => (await standby())?.EveryMs === everyMs || undefined,
        wait,
      );
    };
    const before = (await standby())?.Copy;
    await sleep(Math.max(0, OFTEN_MS - (before?.AgeMs ?? OFTEN_MS)));
    onStart?.();
    await untilEvery(OFTEN_MS);
    // The leader takes the new setting when the copy has ended.
    await untilEvery(RARELY_MS);
    const { Copy: copy, Problem: problem } = (await standby())!;
    if (copy !== undefined && copy.Time !== before?.Time) return copy;
    throw new Error(`no copy of ${name} was made: ${problem}`);
  }

  /** Removes the service, its volume and its standby copy. */
  async remove(name: string): Promise<void> {
    await this.api.services.remove(name);
    await waitUntil(`volume ${name} to be removed`, () =>
      this.api.volumes.remove(name).then(() => true),
    );
  }

  /** Returns a function for the greatest growth in memory since this call, in MB. */
  async watchMemory(source: Machine) {
    const nodes = await this.api.nodes.list();
    const leading = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader === true)?.Description
      .Hostname;
    const leader = this.swarm.managers.find(({ host }) => host.name === leading)!;
    const watches = await Promise.all(
      [source, this.worker("standby"), leader].map(({ node }) => watchMemory(node.pid!)),
    );
    return async () => {
      const [sourceMb, standbyMb, leaderMb] = await Promise.all(watches.map((read) => read()));
      return { sourceMb: sourceMb!, standbyMb: standbyMb!, leaderMb: leaderMb! };
    };
  }
}
