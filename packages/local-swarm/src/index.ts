import { type ChildProcess, spawn } from "node:child_process";
import { openSync, closeSync, readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, createClient } from "@waggle/client";
import { messageOf, NodeError } from "@waggle/node/host";

const START_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 20_000;
const POLL_MS = 50;
const LOG_TAIL_BYTES = 4_000;

/** A node on this machine, with its own process and data directory. */
export interface LocalNode {
  readonly name: string;
  readonly dataDirectory: string;
  readonly socketPath: string;
  readonly logFile: string;
  readonly client: Client;
  /** `undefined` while it is not running. */
  readonly pid: number | undefined;
  /** Starts or restarts the process. Resolves when its API answers. @throws NodeError with the end of its log. */
  start(): Promise<void>;
  /** Sends a signal. Does nothing if the process has ended. */
  signal(signal: NodeJS.Signals): void;
  /** Resolves when the process has ended. */
  exited(): Promise<void>;
  /** Sends SIGTERM, and SIGKILL after a timeout. */
  stop(): Promise<void>;
}

export interface LocalNodeOptions {
  readonly name: string;
  readonly directory: string;
  readonly logLevel?: string;
  /** Default `127.0.0.1:0`: the system chooses a port. Empty: the default of `run`. */
  readonly listenAddress?: string;
  /** A command that starts the process, such as one that enters another network namespace. */
  readonly launcher?: readonly string[];
  /** The command of `swarm-node`. */
  readonly program: readonly string[];
  /** Further options of `swarm-node run`. */
  readonly flags?: readonly string[];
  /** Socket of the Docker Engine, or `none`. Default: the Engine of this machine, if there is one. */
  readonly engine?: string;
  /** Whether its tasks and its relay continue when it stops, as on a server. Default: no. */
  readonly keepsTasks?: boolean;
}

export function createLocalNode(options: LocalNodeOptions): LocalNode {
  return new NodeProcess(options);
}

class NodeProcess implements LocalNode {
  readonly name: string;
  readonly dataDirectory: string;
  readonly socketPath: string;
  readonly logFile: string;
  readonly client: Client;
  readonly #options: LocalNodeOptions;
  #process: ChildProcess | undefined;

  constructor(options: LocalNodeOptions) {
    this.name = options.name;
    this.dataDirectory = join(options.directory, options.name);
    this.socketPath = join(this.dataDirectory, "docker.sock");
    this.logFile = join(options.directory, `${options.name}.log`);
    this.#options = options;
    this.client = createClient({ socketPath: this.socketPath });
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  async start(): Promise<void> {
    await mkdir(this.dataDirectory, { recursive: true, mode: 0o700 });
    const log = openSync(this.logFile, "a");
    const [command, ...args] = this.#commandLine();
    const child = spawn(
      command,
      args,
      // In its own process group, so that Ctrl-C reaches only the parent, which then stops the nodes properly.
      { detached: true, stdio: ["pipe", log, log] },
    );
    closeSync(log);
    // A process that did not start will not emit `exit` either.
    this.#process = child.pid === undefined ? undefined : child;
    child.once("exit", () => {
      if (this.#process === child) this.#process = undefined;
    });
    child.on("error", () => undefined);
    await this.#ready(child);
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  async exited(): Promise<void> {
    const child = this.#process;
    if (child === undefined) return;
    await new Promise((done) => child.once("exit", done));
  }

  async stop(): Promise<void> {
    this.signal("SIGCONT");
    this.signal("SIGTERM");
    const killer = setTimeout(() => this.signal("SIGKILL"), STOP_TIMEOUT_MS);
    await this.exited();
    clearTimeout(killer);
  }

  #commandLine(): [string, ...string[]] {
    const { launcher = [], listenAddress = "127.0.0.1:0", logLevel = "info" } = this.#options;
    const { engine, flags = [] } = this.#options;
    const line = [
      ...launcher,
      ...this.#options.program,
      "run",
      `--data-dir=${this.dataDirectory}`,
      // Otherwise a node of root also has a socket outside of the folder.
      `--socket=${this.socketPath}`,
      ...(listenAddress === "" ? [] : [`--listen-addr=${listenAddress}`]),
      `--hostname=${this.name}`,
      `--log-level=${logLevel}`,
      ...(engine === undefined ? [] : [`--engine=${engine}`]),
      ...flags,
      ...(this.#options.keepsTasks === true ? [] : ["--stop-tasks"]),
      "--exit-with-stdin",
    ];
    return line as [string, ...string[]];
  }

  async #ready(child: ChildProcess): Promise<void> {
    const deadline = performance.now() + START_TIMEOUT_MS;
    for (;;) {
      if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) {
        throw new NodeError(
          "unavailable",
          `node ${this.name} stopped while it was starting:\n${this.#logTail()}`,
        );
      }
      try {
        await this.client.info();
        return;
      } catch (cause) {
        if (performance.now() > deadline) {
          throw new NodeError(
            "timeout",
            `node ${this.name} did not answer (${messageOf(cause)}):\n${this.#logTail()}`,
            { cause },
          );
        }
      }
      await sleep(POLL_MS);
    }
  }

  #logTail(): string {
    try {
      return readFileSync(this.logFile, "utf8").slice(-LOG_TAIL_BYTES);
    } catch {
      return "(no log)";
    }
  }
}

/** Creates a swarm of running nodes. Resolves when all of them are ready. Managers join one after the other. */
export async function formSwarm(
  managers: readonly LocalNode[],
  workers: readonly LocalNode[],
  onJoined: (node: LocalNode) => void = () => undefined,
): Promise<void> {
  const [first, ...otherManagers] = managers;
  if (first === undefined) throw new NodeError("invalid-argument", "a swarm needs a manager");
  await first.client.swarm.init({ ListenAddr: "0.0.0.0:2377", Spec: {} });
  onJoined(first);
  const { JoinTokens: tokens } = await first.client.swarm.inspect();
  const { Swarm: swarm } = await first.client.info();
  const remotes = (swarm.RemoteManagers ?? []).map((peer) => peer.Addr);
  const joinWith = async (node: LocalNode, token: string): Promise<void> => {
    const body = { ListenAddr: "0.0.0.0:2377", RemoteAddrs: remotes, JoinToken: token };
    await node.client.swarm.join(body);
    onJoined(node);
  };
  for (const node of otherManagers) await joinWith(node, tokens.Manager);
  await Promise.all(workers.map((node) => joinWith(node, tokens.Worker)));
  await untilReady(first.client, managers.length + workers.length);
}

async function untilReady(client: Client, count: number): Promise<void> {
  const deadline = performance.now() + START_TIMEOUT_MS;
  for (;;) {
    const nodes = await client.nodes.list();
    const ready = nodes.filter((node) => node.Status.State === "ready").length;
    if (ready === count) return;
    if (performance.now() > deadline) {
      throw new NodeError("timeout", `only ${ready} of ${count} nodes became ready in time`);
    }
    await sleep(POLL_MS);
  }
}
