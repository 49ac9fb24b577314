import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HostSwarm, type Machine } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { stringify } from "yaml";
import { statusOf } from "../../support/processes.ts";
import { installNode } from "../built-node.ts";
import { measureCommand } from "../offsite/commands.ts";
import { longestPause, watchingEventLoop } from "../orchestration/managers.ts";
import { sentBytes } from "../uplinks.ts";
import { watchMemory } from "../watch-memory.ts";
import type { Meter } from "./subject.ts";

/** A manager, a worker, and a project whose one service runs on the worker. */
export class FileSite implements AsyncDisposable {
  /** The folder of the project. */
  readonly project: string;
  /** The folder `app` of the project. */
  readonly files: string;
  readonly #swarm: HostSwarm;
  readonly #meter: Meter;

  private constructor(swarm: HostSwarm, meter: Meter) {
    this.#swarm = swarm;
    this.#meter = meter;
    this.project = join(this.#manager.host.directory, "shop");
    this.files = join(this.project, "app");
  }

  /** @param extras - What the Compose file has besides the service. */
  static async start(meter: Meter, service: object, extras: object = {}): Promise<FileSite> {
    await using opened = new AsyncDisposableStack();
    const swarm = await HostSwarm.create({
      ...{ managers: 1, workers: 1, program: installNode },
      nodeOptions: ({ host }) => ({ launcher: host.command(watchingEventLoop()) }),
    });
    const site = opened.use(new FileSite(swarm, meter));
    await Promise.all([swarm.start(), loadTestImage(swarm.machines.map(({ host }) => host))]);
    mkdirSync(site.files, { recursive: true });
    const app = {
      ...{ ...service, command: ["sleep", "inf"], stop_signal: "SIGKILL" },
      deploy: { placement: { constraints: ["node.role==worker"] } },
    };
    writeFileSync(join(site.project, "compose.yaml"), stringify({ services: { app }, ...extras }));
    opened.move();
    return site;
  }

  get #manager(): Machine {
    return this.#swarm.managers[0]!;
  }

  /** Runs `swarm-node` in the project, as on a laptop without Docker. */
  run(...args: string[]): ReturnType<typeof measureCommand> {
    const { host, node } = this.#manager;
    return measureCommand(host, [
      ...["env", `--chdir=${this.project}`, `HOME=${host.directory}`, "XDG_CACHE_HOME="],
      `DOCKER_HOST=unix://${host.directory}/no-engine.sock`,
      ...[...this.#swarm.program, `--socket=${node.socketPath}`, ...args],
    ]);
  }

  /**
   * Measures a command as two steps: its own process, and both nodes with their ended children.
   * The bytes of the nodes are those that they sent to each other.
   */
  async measure(name: string, ...args: string[]): Promise<void> {
    const nodes = this.#swarm.machines.map(({ node }) => node);
    const read = async () => ({
      cpuMs: sum(nodes.map(({ pid }) => statusOf(pid!)!).map((s) => s.cpuMs + s.childrenCpuMs)),
      bytes: await sentBytes(this.#swarm.machines.map(({ host }) => host)),
    });
    await Promise.all(nodes.map(longestPause));
    const growths = await Promise.all(nodes.map(({ pid }) => watchMemory(pid!)));
    const before = await read();
    await this.#meter.measure(`${name}, command`, async () => ({
      peakBytes: (await this.run(...args)).peakMb * 2 ** 20,
    }));
    const after = await read();
    await this.#meter.measure(`${name}, nodes`, async () => ({
      cpuMs: after.cpuMs - before.cpuMs,
      bytes: after.bytes - before.bytes,
      peakBytes: Math.max(...(await Promise.all(growths.map((growth) => growth())))) * 2 ** 20,
      stallMs: Math.max(...(await Promise.all(nodes.map(longestPause)))),
    }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#swarm.close();
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
