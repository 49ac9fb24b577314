import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import { Daemon } from "./daemon.ts";
import { REMOVAL_TIMEOUT_MS } from "./limits.ts";
import { hasVersion1 } from "./memory.ts";
import { enter, type HostNamespaces, SUBNET } from "./network.ts";
import { isAlive, poll } from "./processes.ts";

/** Timeout for an Engine to respond after its start, which takes one second on an idle machine. */
const ENGINE_START_TIMEOUT_MS = 60_000;

/**
 * From this release on, test hosts keep their images in containerd, as new installations of Docker
 * do.
 */
const FIRST_RELEASE_WITH_CONTAINERD_STORE = 28;

export interface EngineOptions {
  readonly host: HostNamespaces;
  /** For data, settings and log. */
  readonly directory: string;
  /** For the Engine's and containerd's state and sockets, whose paths must be short. */
  readonly runDirectory: string;
  readonly socketPath: string;
  /** Parent of the containers' control groups. */
  readonly controlGroup: string;
  readonly flags: readonly string[];
  /** Where `dockerd` and its programs are looked up. Default: the `PATH` of this process. */
  readonly path: string | undefined;
}

/** The Docker Engine of one host: a real `dockerd` with its own containerd, data and socket. */
export class Engine {
  readonly #options: EngineOptions;
  /** The daemon of the last start; undefined if that failed or there was none. */
  #daemon: Promise<Daemon | undefined> = Promise.resolve(undefined);

  constructor(options: EngineOptions) {
    this.#options = options;
  }

  /** Starts the Engine unless it is running, and resolves when it responds. */
  async start(): Promise<void> {
    const starting = this.#daemon.then((daemon) =>
      daemon?.isRunning === true ? daemon : this.#start(),
    );
    this.#daemon = starting.catch(() => undefined);
    await starting;
  }

  /**
   * Stops the Engine gracefully. That stops its containers too, unless it was started with
   * `--live-restore`.
   */
  async stop(): Promise<void> {
    await (await this.#daemon)?.end("SIGTERM");
  }

  /** Kills the Engine with `SIGKILL`. Its containers keep running. */
  async kill(): Promise<void> {
    await (await this.#daemon)?.end("SIGKILL");
  }

  async signal(signal: "SIGSTOP" | "SIGCONT"): Promise<void> {
    (await this.#daemon)?.signal(signal);
  }

  async #start(): Promise<Daemon> {
    const { directory, host, path, socketPath } = this.#options;
    await mkdir(directory, { recursive: true });
    const config = {
      // Engines before 23 derive their id from this key, and would all share the machine's. Newer
      // ones ignore it.
      "deprecated-key-path": join(directory, "key.json"),
    };
    await writeFile(join(directory, "daemon.json"), JSON.stringify(config));
    await this.#clearAfterKill();
    const dockerd = enter(host, [
      ...(path === undefined ? [] : ["env", `PATH=${path}`]),
      "dockerd",
    ]);
    return Daemon.start({
      what: `the Engine of ${host.name}`,
      argv: [...dockerd, ...(await storeFlagsOf(dockerd)), ...this.#flags()],
      logFile: join(directory, "log"),
      timeoutMs: ENGINE_START_TIMEOUT_MS,
      isReady: () => answersPing(socketPath),
    });
  }

  /**
   * Removes the pid files of a killed Engine and its containerd, because the next Engine would
   * mistake a zombie with that pid for a running process. First waits for containerd, which dies a
   * moment after its Engine and holds its database until then.
   */
  async #clearAfterKill(): Promise<void> {
    const { directory, host, runDirectory } = this.#options;
    const containerdFile = join(runDirectory, "containerd", "containerd.pid");
    const pid = Number(await readFile(containerdFile, "utf8").catch(() => ""));
    if (pid > 0) {
      const isGone = async (): Promise<boolean> => !(await isContainerdIn(runDirectory, pid));
      await poll(`the former containerd of ${host.name} to end`, REMOVAL_TIMEOUT_MS, isGone);
    }
    await rm(containerdFile, { force: true });
    await rm(join(directory, "pid"), { force: true });
  }

  #flags(): string[] {
    const { controlGroup, directory, flags, host, runDirectory, socketPath } = this.#options;
    // A relative parent is below the groups of the Engine, so the containers share the memory of
    // the host.
    const root = host.memory !== undefined && hasVersion1() ? "" : "/";
    return [
      `--config-file=${join(directory, "daemon.json")}`,
      `--data-root=${join(directory, "data")}`,
      `--exec-root=${runDirectory}`,
      `--pidfile=${join(directory, "pid")}`,
      `--host=unix://${socketPath}`,
      // Not through systemd, which may not run, and whose groups have other names.
      "--exec-opt=native.cgroupdriver=cgroupfs",
      `--cgroup-parent=${root}${controlGroup}`,
      // Registries on the hosts serve without TLS.
      `--insecure-registry=${SUBNET}.0/24`,
      "--log-level=warn",
      ...flags,
    ];
  }
}

async function storeFlagsOf(dockerd: readonly [string, ...string[]]): Promise<string[]> {
  const version = await runCommand([...dockerd, "--version"]);
  const release = Number(/version (\d+)/.exec(version)?.[1]);
  const usesContainerdStore = release >= FIRST_RELEASE_WITH_CONTAINERD_STORE;
  return usesContainerdStore ? ["--feature=containerd-snapshotter=true"] : [];
}

function answersPing(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(ENGINE_START_TIMEOUT_MS);
    get({ socketPath, path: "/_ping", agent: false, signal }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    }).on("error", () => resolve(false));
  });
}

/**
 * Whether the pid still belongs to this Engine's containerd; it may have been reused. An exiting
 * process has a name, but no arguments.
 */
async function isContainerdIn(runDirectory: string, pid: number): Promise<boolean> {
  const read = (file: string) => readFile(`/proc/${pid}/${file}`, "utf8").catch(() => "");
  const [name, args] = await Promise.all([read("comm"), read("cmdline")]);
  return name === "containerd\n" && (args === "" || args.includes(runDirectory)) && isAlive(pid);
}
