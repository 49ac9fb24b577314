import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { checkInteger } from "./check-values.ts";
import { RelayError } from "./errors.ts";
import { MEMORY_BYTES_PER_PROCESS, PROCESSES_MAX_DEFAULT } from "./limits.ts";
import { memoryBytes } from "./memory.ts";
import type { Address } from "./types.ts";

/** Receives log messages. */
export interface RelayLogger {
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** Options of {@link createRelay}. */
export interface RelayOptions {
  /**
   * A folder only for this relay. It is created if needed. The next process finds the relay there.
   * The relay ends when the folder is deleted.
   */
  readonly directory: string;
  /**
   * Where the relay listens for peers. If the port is taken, it uses a free one. Default: it does
   * not listen for peers.
   */
  readonly peerAddress?: Address | undefined;
  /** Processes from the start. Default: 1. */
  readonly processesMin?: number | undefined;
  /**
   * The relay adds processes when it is busy, up to this number. Default: one for each core and
   * each GiB of memory, at most 8.
   */
  readonly processesMax?: number | undefined;
  /** Whether the relay ends with this process, even if that is killed. Default: false. */
  readonly endsWithController?: boolean | undefined;
  /**
   * Any text. A running relay with another version is replaced; its connections continue. Default:
   * empty.
   */
  readonly version?: string | undefined;
  /**
   * For bundled programs: a command that calls `runRelay` of `@waggle/relay/server`. Default: this
   * package's own.
   */
  readonly command?: readonly [string, ...string[]] | undefined;
  /**
   * Whether the rest of a change is applied if items are invalid or exceed a limit. The call still
   * rejects. Default: no, nothing is applied.
   */
  readonly partial?: boolean | undefined;
  /**
   * Called before a relay is replaced. It should delay new connections to these TCP ports, for
   * example with a firewall rule that drops SYN packets, and resolve to a function that ends the
   * pause. Default: clients are refused for a few milliseconds.
   */
  readonly pauseConnections?:
    | ((ports: readonly number[]) => Promise<() => Promise<unknown>>)
    | undefined;
  /** Default: no logging. */
  readonly logger?: RelayLogger | undefined;
}

/** The options that the relay's process needs. A running relay with other settings is replaced. */
export interface RelaySettings {
  readonly directory: string;
  readonly peerAddress: Address | undefined;
  readonly processesMin: number;
  readonly processesMax: number;
  readonly endsWithController: boolean;
  readonly version: string;
  /** The Node.js version. The executable can be upgraded without its path changing. */
  readonly runtime: string;
  readonly command: readonly [string, ...string[]];
}

const PROCESSES: readonly [number, number] = [1, 256];

/** @throws RelayError `invalid-argument` that names the option. */
export function resolveOptions(options: RelayOptions): RelaySettings {
  const { peerAddress, processesMin = 1, version = "", command = ownCommand() } = options;
  const fitting = Math.min(
    availableParallelism(),
    memoryBytes() / MEMORY_BYTES_PER_PROCESS,
    PROCESSES_MAX_DEFAULT,
  );
  const { processesMax = Math.max(processesMin, Math.floor(fitting)) } = options;
  checkInteger("processesMin", processesMin, PROCESSES);
  checkInteger("processesMax", processesMax, [processesMin, PROCESSES[1]]);
  if (peerAddress !== undefined) checkInteger("peerAddress.port", peerAddress.port, [0, 65_535]);
  const directory = resolve(options.directory);
  const { endsWithController = false } = options;
  return {
    directory,
    peerAddress,
    processesMin,
    processesMax,
    endsWithController,
    version,
    runtime: process.version,
    command,
  };
}

function ownCommand(): [string, string] {
  // In a bundle, `import.meta.url` is the bundle's URL, or undefined.
  const extension = /\/(?:src|dist)\/options\.([jt]s)$/.exec(import.meta.url)?.[1];
  if (extension === undefined) {
    throw new RelayError(
      "invalid-argument",
      "a bundle does not contain the relay's program, so nothing was started: set the option `command` to a program that calls `runRelay()` of `@waggle/relay/server`, or leave the package out of the bundle",
    );
  }
  return [process.execPath, fileURLToPath(new URL(`server/main.${extension}`, import.meta.url))];
}
