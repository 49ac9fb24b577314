import { join } from "node:path";
import { type CommandOptions, runCommand } from "./command.ts";
import { Engine } from "./engine.ts";
import { REMOVAL_TIMEOUT_MS } from "./limits.ts";
import { usedMemoryOf } from "./memory.ts";
import { dropPackets, enter, type HostNamespaces, plug, resetNetwork } from "./network.ts";
import { findProcesses, killProcesses } from "./processes.ts";

/**
 * A host with its own network and host name, and, if wanted, its own Docker Engine. Files and pids
 * are the machine's: all hosts see the same, so any folder serves as a shared one.
 */
export interface Host {
  /** The host's name, which `hostname` also prints on it. */
  readonly name: string;
  /** IPv4 address, which only hosts of the same set reach. */
  readonly address: string;
  /** Folder for whatever runs on this host; deleted with it. */
  readonly directory: string;
  /** Path of the Engine's socket, reachable from everywhere on the machine. */
  readonly engineSocket: string;
  /** Whether the option `ownFiles` names it. If not, its `/etc` is the machine's. */
  readonly hasOwnFiles: boolean;

  /**
   * The argv that runs a program on this host, for `spawn` and its like. The child's pid is the
   * program's, so signals reach it. What still runs when the hosts are closed is killed.
   */
  command(argv: readonly string[]): [string, ...string[]];
  /**
   * Runs a program on this host to completion, and resolves to its output.
   * @throws {CommandError} if it fails.
   */
  run(argv: readonly string[], options?: CommandOptions): Promise<string>;
  /** Runs the Docker command line against this host's Engine, and resolves to its output. */
  docker(args: readonly string[], options?: CommandOptions): Promise<string>;

  /**
   * Pulls the host's network cable: packets are lost in both directions, and connections stay open.
   */
  cutOff(): Promise<void>;
  /**
   * Plugs the network cable back in. Hosts that tried to reach each other meanwhile may need
   * another second.
   */
  reconnect(): Promise<void>;
  /**
   * Lets the switch drop this share of the host's IP packets to those hosts. The other direction is
   * not changed. Resolves to a function that ends the loss. Needs `nft`.
   */
  dropPackets(to: readonly Host[], percent: number): Promise<() => Promise<void>>;

  /** Starts the Engine unless it is running, and resolves when it responds. */
  startEngine(): Promise<void>;
  /**
   * Stops the Engine gracefully, and its containers too unless it has the flag `--live-restore`.
   */
  stopEngine(): Promise<void>;
  /** Kills the Engine with `SIGKILL`. Its containers keep running. */
  killEngine(): Promise<void>;
  /**
   * Freezes the Engine until `thawEngine()`: it accepts connections but does not respond. Its
   * containers keep running.
   */
  freezeEngine(): Promise<void>;
  thawEngine(): Promise<void>;

  /** The pids of all processes on the host, including those of containers. */
  processes(): Promise<number[]>;
  /**
   * Bytes of memory that the host's processes use, excluding the page cache.
   * @throws unless the option `memoryBytes` names the host.
   */
  usedMemory(): Promise<number>;

  /**
   * Simulates a power failure: disconnects the host, then kills all its processes and containers.
   * Its network is reset, and its files stay. `reconnect()` and `startEngine()` bring it back.
   */
  crash(): Promise<void>;
}

export interface HostParts {
  readonly namespaces: HostNamespaces;
  readonly switchFile: string;
  /** Folder of this host alone; it exists. */
  readonly root: string;
  /** Parent of the control groups of this host's containers, and of no others. */
  readonly controlGroup: string;
  readonly engineFlags: readonly string[];
  readonly enginePath: string | undefined;
}

/** The configuration folder of the Docker command line in `Host.docker()`. */
export function dockerConfigOf(root: string): string {
  return join(root, "docker-config");
}

export function createHost(parts: HostParts): Host {
  const { controlGroup, namespaces, root, switchFile } = parts;
  const engineSocket = join(root, "docker.sock");
  const engine = new Engine({
    host: namespaces,
    directory: join(root, "engine"),
    runDirectory: join(root, "run"),
    socketPath: engineSocket,
    controlGroup,
    flags: parts.engineFlags,
    path: parts.enginePath,
  });
  const belongings = { namespaces: [namespaces.net, namespaces.uts], controlGroup };
  const cutOff = (): Promise<void> => plug(switchFile, namespaces.port, "down");
  return {
    name: namespaces.name,
    address: namespaces.address,
    directory: join(root, "files"),
    engineSocket,
    hasOwnFiles: namespaces.mounts !== undefined,
    command: (argv) => enter(namespaces, argv),
    run: (argv, options) => runCommand(enter(namespaces, argv), options),
    docker: (args, { env, ...options } = {}) =>
      runCommand(["docker", ...args], {
        ...options,
        env: {
          DOCKER_HOST: `unix://${engineSocket}`,
          // Nothing of the user's own configuration, contexts or credentials counts here.
          DOCKER_CONFIG: dockerConfigOf(root),
          DOCKER_CONTEXT: undefined,
          ...env,
        },
      }),
    cutOff,
    reconnect: () => plug(switchFile, namespaces.port, "up"),
    dropPackets: (to, percent) => dropPackets(switchFile, { from: namespaces, to, percent }),
    startEngine: () => engine.start(),
    stopEngine: () => engine.stop(),
    killEngine: () => engine.kill(),
    freezeEngine: () => engine.signal("SIGSTOP"),
    thawEngine: () => engine.signal("SIGCONT"),
    processes: () => findProcesses(belongings),
    usedMemory: async () => {
      if (namespaces.memory === undefined) {
        throw new Error(`${namespaces.name} has no memory limit`);
      }
      return usedMemoryOf(namespaces.memory.group);
    },
    crash: async () => {
      await cutOff();
      await killProcesses(belongings, REMOVAL_TIMEOUT_MS);
      // Wait for the Engine's exit event, which comes only after its last thread has finished any
      // disk I/O. Until then it counts as running.
      await engine.kill();
      await resetNetwork(switchFile, namespaces);
    },
  };
}
