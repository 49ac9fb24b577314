import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { createServer } from "node:net";
import { join } from "node:path";
import { createSimulatedSwarm, type SimulatedSwarm } from "@waggle/node/testing";
import type { View } from "@waggle/swarm-state";
import { createProgram } from "../../../apps/swarm-node/src/cli/program.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { composeText, type ProjectShape } from "./project.ts";
import type { Cost } from "./subject.ts";

const LOG_LINES_PER_TASK = 10;
const SETTLING_MS_MAX = 1_800_000;

type Environment = Readonly<Record<string, string>>;

/**
 * The real command line and a simulated swarm, in this process. Virtual time passes only while a
 * request is open, or the caller waits for the swarm, so slow machines measure the same work.
 */
export class Site {
  readonly swarm: SimulatedSwarm;
  readonly folder: string;
  #openRequests = 0;
  #requested = Promise.withResolvers<undefined>();
  #bytes = 0;

  private constructor(swarm: SimulatedSwarm, folder: string) {
    this.swarm = swarm;
    this.folder = folder;
  }

  static async open(
    opened: AsyncDisposableStack,
    shape: { managers: number; workers: number },
  ): Promise<Site> {
    const swarm = await createSimulatedSwarm({
      ...shape,
      onProgram: (host, { type, task }) => {
        if (type !== "start") return;
        for (let line = 0; line < LOG_LINES_PER_TASK; line++) {
          host.tasks.output.print(task.id, `GET /orders/${line} 200`);
        }
      },
    });
    const site = new Site(swarm, await temporaryFolder(opened));
    await site.#serve(opened);
    return site;
  }

  get manager(): NonNullable<SimulatedSwarm["hosts"][number]["manager"]> {
    return this.swarm.leader!.manager!;
  }

  get view(): View {
    return this.manager.store.view();
  }

  /** Writes a project, and returns the option that selects it. */
  async writeProject(shape: ProjectShape): Promise<string> {
    await mkdir(join(this.folder, shape.name));
    const file = join(this.folder, shape.name, "compose.yaml");
    await writeFile(file, composeText(shape));
    return `--file=${file}`;
  }

  /** Runs a command. Its bytes are those between the command line and the manager. */
  async run(command: string, env: Environment = {}): Promise<Pick<Cost, "bytes">> {
    const startBytes = this.#bytes;
    const program = createProgram({
      ...{ out: ignore, err: ignore, signal: new AbortController().signal },
      env: { HOME: this.folder, WAGGLE_SOCKET: this.#socket, PASSWORD: "not-a-secret", ...env },
    });
    await this.serveDuring(program.parseAsync(command.split(" "), { from: "user" }));
    // `status` reports its risks in the exit code.
    process.exitCode = 0;
    return { bytes: this.#bytes - startBytes };
  }

  /** Runs a command, and waits until the swarm has carried it out. */
  async change(command: string, env: Environment = {}): Promise<Pick<Cost, "bytes">> {
    const cost = await this.run(command, env);
    await this.untilSettled();
    return cost;
  }

  /** Lets virtual time pass while requests are open, until the work has ended. */
  async serveDuring<T>(work: Promise<T>): Promise<T> {
    const state = { hasEnded: false };
    const ended = Promise.allSettled([work]).then(() => (state.hasEnded = true));
    while (!state.hasEnded) {
      if (this.#openRequests > 0) await this.swarm.advance(1);
      else await Promise.race([ended, this.#requested.promise]);
    }
    return work;
  }

  /** Waits until no stack is being deployed, and the state has not changed for a second. */
  async untilSettled(): Promise<void> {
    const isBusy = (): boolean =>
      Iterator.from(this.view.list("stack")).some(({ deployment }) => {
        if (deployment.failure !== undefined) throw new Error(deployment.failure.message);
        return deployment.state !== "deployed";
      });
    let lastIndex = -1;
    await this.until("the swarm to settle", 1_000, () => {
      const isQuiet = this.view.index === lastIndex;
      lastIndex = this.view.index;
      return isQuiet && !isBusy();
    });
  }

  async until(what: string, everyMs: number, isTrue: () => boolean): Promise<void> {
    const endMs = this.swarm.nowMs + SETTLING_MS_MAX;
    while (!isTrue()) {
      if (this.swarm.nowMs > endMs) throw new Error(`waited in vain for ${what}`);
      await this.swarm.advance(everyMs);
    }
  }

  get #socket(): string {
    return join(this.folder, "docker.sock");
  }

  async #serve(opened: AsyncDisposableStack): Promise<void> {
    subscribe("http.server.request.start", (message) => {
      this.#openRequests++;
      (message as { response: ServerResponse }).response.once("close", () => this.#openRequests--);
      this.#requested.resolve(undefined);
      this.#requested = Promise.withResolvers();
    });
    const server = createServer((socket) => {
      const api = this.swarm.leader!.connect();
      for (const [from, to] of [
        [socket, api],
        [api, socket],
      ] as const) {
        from.on("data", (chunk: Buffer) => (this.#bytes += chunk.length));
        from.on("error", ignore).on("close", () => to.destroy());
        from.pipe(to);
      }
    });
    await once(server.listen(this.#socket), "listening");
    opened.defer(() => void server.close());
  }
}

function ignore(): void {
  // The output of commands, and the ends of their connections, are of no interest.
}
