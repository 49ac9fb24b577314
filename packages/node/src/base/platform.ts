import type { SystemInfo } from "@waggle/engine-api";
import type { HostNetwork, HostNetworkOptions, FallbackDnsOptions } from "@waggle/host-network";
import type { FileStoreOptions, Vfs } from "@waggle/raft-storage/file";
import type { Relay, RelayOptions } from "@waggle/relay";
import type { Executor, RecordFiles } from "@waggle/swarm-agent";
import type { DockerExecutor, DockerExecutorOptions } from "@waggle/swarm-agent/docker";
import type { DiskMeter, TcpSocket } from "@waggle/swarm-agent/internal";
import type { Entropy } from "@waggle/swarm-identity";
import type { AcmeResponse, AcmeRequest } from "@waggle/swarm-identity/acme";
import type { NodeDescription, TaskConnection } from "@waggle/swarm-state";
import type { Address, Transport } from "@waggle/transport";
import type { TlsTransport, TlsTransportOptions } from "@waggle/transport/tls";
import type { Host } from "./addresses.ts";
import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";
import type { NodeSetup, DataDirectoryHistory } from "./setup.ts";

/**
 * Everything that a node uses of its machine. `system/` is the real one, `testing/` a simulated
 * one.
 */
export interface Platform {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly network: NetworkPort;
  readonly executors: ExecutorPort;
  readonly hostNetwork: HostNetworkPort;
  readonly machine: Machine;
  /** Default: the leader reaches no ACME CA, and sends no alerts. */
  readonly web?: WebPort;
  /**
   * Waits for an `import()`, or for work in another thread. A simulation stops its clock meanwhile.
   */
  readonly load: <T>(code: Promise<T>) => Promise<T>;
}

/**
 * The node's source of randomness. Nonces and salts do not use it, since they do not affect
 * behaviour.
 */
export interface Random extends Entropy {
  /** A number from 0 to less than 1. Not for secrets. */
  readonly next: () => number;
}

/** The node's file system operations. Errors carry the system's `code`. */
export interface Disk {
  /** Rejects with `EFBIG` if the file is larger than `bytesMax`. */
  read(path: string, bytesMax?: number): Promise<string>;
  /**
   * Replaces a file atomically and syncs it. Only its owner can read it. A crash can leave
   * `PATH.new` behind.
   */
  replace(path: string, text: string): Promise<void>;
  /** Removes a file, or a folder with its content, if it exists. */
  remove(path: string): Promise<void>;
  list(folder: string): Promise<readonly string[]>;
  /** Makes the names in a folder durable. */
  sync(folder: string): Promise<void>;
  freeBytes(folder: string): Promise<number>;
  /** The size of the folder's file system. Default: unknown. */
  totalBytes?(folder: string): Promise<number>;
  /** Measures the disks with data of the node and its tasks. Default: those of the real machine. */
  readonly meter?: DiskMeter;
  /** How Raft logs use the disk. Default: as on a real one. */
  readonly log?: Pick<FileStoreOptions, "vfs" | "segmentBytes" | "idleMarkMs" | "nowMs">;
  /** The file system for the agent's records. Default: the real one. */
  readonly records?: RecordFiles;
  /** With `records`: a file system that a reboot empties. Default: none. */
  readonly memory?: RecordFiles;
  /** The file system for images and bundles. Default: the real one. */
  readonly blobs?: Vfs;
}

export interface NetworkPort extends Host {
  /** Creates two transports that can listen on the same port. */
  createTransports(
    options: Pick<
      TlsTransportOptions,
      "authorize" | "connectionsMax" | "connectTimeoutMs" | "answerTimeoutMs"
    >,
  ): { readonly plain: Transport; readonly tls: Omit<TlsTransport, "stats" | "bind"> };
  /** Opens a TCP connection and closes it. Rejects with the system's error, or with `ETIMEDOUT`. */
  probe(address: Address): Promise<void>;
}

/**
 * DNS and HTTP outside the swarm, for the certificates of routes and for alerts. Errors have the
 * `code` of the system.
 */
export interface WebPort {
  /** The addresses in the A and AAAA records of a name. */
  resolve(host: string, signal: AbortSignal): Promise<readonly string[]>;
  /**
   * Sends an HTTP request. Follows no redirect, and rejects beyond `bytesMax`; with 0, it reads no
   * body. Without `trustedRoots`, it trusts the public ones.
   */
  request(
    request: AcmeRequest & {
      readonly trustedRoots?: string | undefined;
      readonly bytesMax: number;
    },
  ): Promise<AcmeResponse>;
}

type ExecutorContext = NodeSetup & { readonly platform: Platform };

export interface ExecutorPort {
  create(context: ExecutorContext, options: ExecutorOptions): readonly Executor[];
  /**
   * Removes the containers of a node that has left its swarm, and their networks in the Docker
   * Engine. Never rejects.
   */
  removeContainers(context: ExecutorContext, nodeId: string): Promise<void>;
}

export interface ExecutorOptions extends Pick<
  DockerExecutorOptions,
  "nodeId" | "relay" | "artifacts" | "clock"
> {
  readonly networks: NonNullable<DockerExecutorOptions["networks"]>;
  /** Called when there is an executor for containers. */
  readonly onDocker: (executor: DockerExecutor) => void;
}

/** The networks of tasks on the machine. */
export interface HostNetworkPort {
  open(options: HostNetworkOptions): Promise<HostNetwork>;
  /** The kernel's IP routes (not HTTP routes). */
  routes(): Pick<NodeDescription, "hostRoutes" | "ipv6HostRoutes">;
  startNameStandIn(options: FallbackDnsOptions): void;
  openRelay(options: RelayOptions): Promise<Relay>;
  /**
   * Delays new connections while a relay is replaced. Needs the same privileges and programs as
   * overlay networks.
   */
  readonly pauseConnections?: RelayOptions["pauseConnections"];
  claimPorts(): PortClaims;
  /** Default: the node holds no leases of volumes. */
  readonly fences?: FencePort;
  /**
   * Whether another node answers a packet of this size at its address in an overlay network.
   * Rejects if the packet cannot be sent. Default: paths are not checked.
   */
  readonly pingGateway?: (address: string, packetBytes: number) => Promise<boolean>;
  /** Opens a TCP connection to a task of this node, and closes it. Default: all tasks listen. */
  readonly probeTask?: NetworkPort["probe"];
  /**
   * Sends a GET to a task, with the headers that a relay would add for `url`. Default: all tasks
   * respond with 200.
   */
  readonly askTask?: (
    to: Address | TaskConnection,
    request: {
      readonly url: string;
      readonly isH2c: boolean;
      readonly signal: AbortSignal;
      /** Further headers, by their names in lower case. */
      readonly headers?: Readonly<Record<string, string>> | undefined;
    },
  ) => Promise<{
    readonly status: number;
    readonly location?: string | undefined;
    /** The values of `Set-Cookie`. */
    readonly cookies?: readonly string[] | undefined;
    /** The start of the text of a server error. */
    readonly excerpt?: string | undefined;
  }>;
  /** The TCP sockets in the network namespace of a process. Default: none. */
  readonly tcpSockets?: (pid: number | "self") => Promise<readonly TcpSocket[]>;
}

/**
 * Cuts tasks off the network when a timer of the kernel ends. Fences and timers outlive the node's
 * process, but not a reboot.
 */
export interface FencePort {
  /** Starts a timer. `id` has 32 bits, and must not be that of an earlier timer. */
  startTimer(id: number, durationMs: number): Promise<void>;
  /** Creates or replaces these fences, and removes those of the `removed` volumes, atomically. */
  apply(fences: readonly Fence[], removed: readonly string[]): Promise<void>;
  /** Removes all fences and timers. */
  clear(): Promise<void>;
}

/** The fence around the tasks of one volume. */
export interface Fence {
  readonly volume: string;
  /** The IPv4 addresses of the tasks in their overlay networks. */
  readonly addresses: readonly string[];
  /** The tasks can send while this timer runs. With `unchanged`, a new fence is closed. */
  readonly timer: number | "closed" | "unchanged";
}

/** Local ports on which other processes will listen later. */
export interface PortClaims {
  /** Claims a port that is free for TCP and UDP. @throws if there is none. */
  claimFree(): Promise<number>;
  /** Claims a port that was chosen earlier. */
  keep(port: number): void;
  release(port: number): void;
  /** Releases all ports. */
  close(): void;
}

export interface Machine {
  facts(): MachineFacts;
  /**
   * Measures the machine's load. Of the disks that contain `folders`, reports the one with the
   * least free space.
   */
  load(folders?: readonly string[]): Promise<MachineLoad>;
  /**
   * Whether the machine shuts down, so that no task will survive. Never rejects: if that is
   * unknown, it logs why and returns false.
   */
  isStopping(logger?: Logger): Promise<boolean>;
  /** The memory that the node may use, by which it sizes its buffers. Default: plenty. */
  readonly usableMemoryBytes?: () => number;
  /** An id that changes with each boot. Default: that of the system. */
  readonly bootId?: () => Promise<string>;
  /**
   * Opens the record of the nodes that have used this data directory. If absent, their leftovers
   * are not removed.
   */
  openTenancy?(
    context: Pick<NodeSetup, "dataDirectory" | "engineSocket" | "lateEngine" | "logger">,
  ): Promise<DataDirectoryHistory>;
}

export type MachineFacts = Pick<
  SystemInfo,
  "operatingSystem" | "osType" | "architecture" | "kernelVersion" | "cpus" | "memoryBytes"
>;

/** How busy a machine is; see `LoadJson`. */
export interface MachineLoad {
  readonly CPU: number;
  readonly Load1: number;
  readonly MemoryUsedBytes: number;
  readonly MemoryTotalBytes: number;
  readonly Disk?: { readonly FreeBytes: number; readonly TotalBytes: number } | undefined;
}
