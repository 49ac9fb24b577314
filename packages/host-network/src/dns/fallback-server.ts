import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile, readdir, readlink, rm } from "node:fs/promises";
import type { HostNetworkClock } from "../clock.ts";
import type { ServiceDirectory } from "../core/directory.ts";
import type { AffectedIds } from "../core/model.ts";
import type { HostNetworkLogger, FallbackDnsOptions } from "../options.ts";
import { NamesSaver } from "./names-saver.ts";

/**
 * A shell script that runs the program when stdin closes, which also happens if this process is
 * killed. A line on stdin makes it exit without running the program.
 */
const WHEN_INPUT_ENDS = 'read -r _ || exec "$@"';

const SOCKET_FD = 3;

export interface FallbackDnsDependencies {
  readonly resolvers: readonly string[] | undefined;
  readonly clock: HostNetworkClock;
  readonly logger: HostNetworkLogger;
}

/**
 * Starts the fallback DNS server, for a process that cannot call `createHostNetwork` yet. It exits
 * immediately if one is already running.
 */
export function startFallbackDns({ command, file }: FallbackDnsOptions): void {
  if (!existsSync(file)) return;
  const [program, ...args] = command;
  spawn(program, [...args, file], { cwd: "/", detached: true, stdio: "ignore" })
    .on("error", () => undefined)
    .unref();
}

/**
 * Prepares the fallback DNS server, which takes over when this process exits. Saves the names to a
 * file, and keeps a waiting shell that holds the server's UDP socket, so that queries queue there
 * while the fallback starts.
 */
export class FallbackDnsServer {
  readonly #options: FallbackDnsOptions;
  readonly #saver: NamesSaver;
  readonly #deps: FallbackDnsDependencies;
  #shell: ChildProcess | undefined;

  constructor(
    options: FallbackDnsOptions,
    directory: ServiceDirectory,
    deps: FallbackDnsDependencies,
  ) {
    this.#options = options;
    const onError = (error: unknown): void => this.#warn(error);
    this.#saver = new NamesSaver(options.file, { directory, clock: deps.clock, onError });
    this.#deps = deps;
  }

  /** Schedules a save of the names. Call it after each change of the directory. */
  noteChange(ids: AffectedIds): void {
    this.#saver.noteChange(ids);
  }

  /**
   * Prepares the next fallback server, and makes a running one exit. Call it once the rules point
   * to this process's server. Never rejects.
   */
  async update(port: number): Promise<void> {
    this.#saver.saveSoon({ port, resolvers: this.#deps.resolvers });
    this.#shell ??= await this.#startShell(port).catch((error: unknown) => this.#warn(error));
  }

  /** With `keep`, starts the fallback server. Otherwise stops any running one. Never rejects. */
  async close({ keep }: { readonly keep: boolean }): Promise<void> {
    await this.#saver.stop({ keep });
    this.#shell?.stdin?.end(keep ? "" : "\n");
    this.#shell = undefined;
    if (!keep) await rm(this.#options.file, { force: true }).catch(() => undefined);
  }

  async #startShell(port: number): Promise<ChildProcess> {
    const { command, file } = this.#options;
    const args = ["-c", WHEN_INPUT_ENDS, "sh", ...command, file, String(SOCKET_FD)];
    const shell = spawn("sh", args, {
      cwd: "/",
      detached: true,
      stdio: ["pipe", "ignore", "ignore", await findUdpSocket(port)],
    });
    const forget = (): void => {
      if (this.#shell === shell) this.#shell = undefined;
    };
    shell.stdin?.on("error", () => undefined);
    shell.on("error", forget).on("exit", forget).unref();
    return shell;
  }

  #warn(error: unknown): undefined {
    const message = "names may not resolve while this process is away; trying again later";
    this.#deps.logger.warn(message, { error: String(error) });
  }
}

/** The file descriptor of this process's socket on a port of 127.0.0.1. Node does not expose it. */
async function findUdpSocket(port: number): Promise<number> {
  const local = new RegExp(`^(0100007F|7F000001):${port.toString(16).padStart(4, "0")}$`, "i");
  const lines = (await readFile("/proc/self/net/udp", "latin1")).split("\n");
  const columns = lines.map((line) => line.trim().split(/\s+/));
  const inode = columns.find(([, address = ""]) => local.test(address))?.[9];
  for (const fd of await readdir("/proc/self/fd")) {
    const target = await readlink(`/proc/self/fd/${fd}`).catch(() => "");
    if (target === `socket:[${inode}]`) return Number(fd);
  }
  throw new Error(`found no socket on UDP port ${port}`);
}
