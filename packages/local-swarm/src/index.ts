import { type ChildProcess, spawn } from "node:child_process";
import { openSync, closeSync, readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { type Client, createClient } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { NodeError } from "@waggle/node/internal/host";
import { messageOf } from "@waggle/node/internal";

const START_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 20_000;
const POLL_MS = 50;
const LOG_TAIL_BYTES = 4_000;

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
  /**
   * Socket of the Docker Engine, or `none`. Default: the Engine of this machine, if there is one.
   */
  readonly engine?: string;
  /** Whether its tasks and its relay continue when it stops, as on a server. Default: no. */
  readonly keepsTasks?: boolean;
}

/** A node on this machine, with its own process and data directory. */
export class LocalNode {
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

  /** `undefined` while it is not running. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /**
   * Starts or restarts the process. Resolves when its API responds.
   * @throws NodeError with the end of its log.
   */
  async start(): Promise<void> {
    await mkdir(this.dataDirectory, { recursive: true, mode: 0o700 });
    const log = openSync(this.logFile, "a");
    const [command, ...args] = this.#commandLine();
    // In its own process group, so that Ctrl-C reaches only the parent, which then stops the nodes
    // properly.
    const child = spawn(command, args, { detached: true, stdio: ["pipe", log, log] });
    closeSync(log);
    // A process that did not start will not emit `exit` either.
    this.#process = child.pid === undefined ? undefined : child;
    child.once("exit", () => {
      if (this.#process === child) this.#process = undefined;
    });
    child.on("error", () => undefined);
    await this.#ready(child);
  }

  /** Sends a signal. Does nothing if the process has ended. */
  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }

  /** Resolves when the process has ended. */
  async exited(): Promise<void> {
    const child = this.#process;
    if (child === undefined) return;
    await new Promise((done) => child.once("exit", done));
  }

  /** Sends SIGTERM, and SIGKILL after a timeout. */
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
      // Otherwise a node running as root also creates a socket outside the folder.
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
    await untilDone(async () => {
      if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) {
        const message = `node ${this.name} stopped while it was starting:\n${this.#logTail()}`;
        throw new NodeError("unavailable", message);
      }
      return this.client.info().then(
        () => undefined,
        (error: unknown) =>
          `node ${this.name} did not answer (${messageOf(error)}):\n${this.#logTail()}`,
      );
    });
  }

  #logTail(): string {
    try {
      return readFileSync(this.logFile, "utf8").slice(-LOG_TAIL_BYTES);
    } catch {
      return "(no log)";
    }
  }
}

interface FormSwarmOptions {
  /** Whether the swarm encrypts its networks. Default: true. */
  readonly encrypts?: boolean;
  readonly onJoined?: (node: LocalNode) => void;
}

/**
 * Creates a swarm of running nodes. Resolves when all of them are ready. Managers join one after
 * the other.
 */
export async function formSwarm(
  managers: readonly LocalNode[],
  workers: readonly LocalNode[],
  { encrypts, onJoined = () => undefined }: FormSwarmOptions = {},
): Promise<void> {
  const [first, ...otherManagers] = managers;
  if (first === undefined) throw new NodeError("invalid-argument", "a swarm needs a manager");
  await first.client.swarm.init({
    ListenAddr: "0.0.0.0:2377",
    Spec: {},
    EncryptNetworks: encrypts,
  });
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
  const count = managers.length + workers.length;
  await untilDone(async () => {
    const ready = (await first.client.nodes.list()).filter(
      ({ Status }) => Status.State === "ready",
    ).length;
    return ready === count ? undefined : `only ${ready} of ${count} nodes became ready in time`;
  });
}

/** Repeats `check` while it returns a problem. @throws NodeError `timeout` with the last one. */
async function untilDone(check: () => Promise<string | undefined>): Promise<void> {
  let problem: string | undefined;
  await waitFor({ timeoutMs: START_TIMEOUT_MS, pollMs: POLL_MS }, async () => {
    problem = await check();
    return problem === undefined || undefined;
  });
  if (problem !== undefined) throw new NodeError("timeout", problem);
}
