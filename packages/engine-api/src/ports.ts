import type { GossipJson, LoadJson, ManagersJson, RouteCountsJson } from "@waggle/client";
import type { ControlApi, NewClusterSettings } from "@waggle/swarm-manager";
import type {
  Availability,
  Caller,
  DiskReport,
  LogLine,
  Network,
  Node,
  NodeLogs,
  Task,
  TaskAccess,
  TaskUsage,
  User,
  VolumeAccess,
} from "@waggle/swarm-state";
import type { EventHistory } from "./history/event-history.ts";

/** This manager's view of the Raft group. Not part of Docker's API. */
export interface LocalRaftStatus {
  readonly role: string;
  readonly term: number;
  readonly voters: number;
  /** Managers that receive the log but do not count in the quorum yet. */
  readonly learners: number;
  /**
   * Whether pre-vote is enabled: a candidate checks that it could win before it increases the term.
   */
  readonly preVote: boolean;
  /** Whether a leader without contact to a quorum steps down. */
  readonly checkQuorum: boolean;
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
}

/** This node's membership in a swarm. */
export interface LocalSwarmStatus {
  readonly state: "inactive" | "pending" | "active" | "error" | "locked";
  /** Empty while inactive. */
  readonly nodeId: string;
  /** Host without port. Empty while inactive. */
  readonly nodeAddress: string;
  /** Whether this node is a manager and knows the leader. */
  readonly controlAvailable: boolean;
  /**
   * What is wrong, for users. Empty if nothing is. While locked, it is the response to all requests
   * for the swarm.
   */
  readonly error: string;
  /** `removed`: the managers have said that this node is not a member any more. */
  readonly errorReason?: "removed" | undefined;
  /**
   * Present while no manager with a quorum can be reached: the last contact, in Unix milliseconds.
   */
  readonly aloneSinceMs?: number | undefined;
  /** Only on managers. */
  readonly raft?: LocalRaftStatus | undefined;
  /** All managers that this node knows, as `host:port`. A manager includes itself. */
  readonly managers: readonly { readonly nodeId: string; readonly address: string }[];
}

/** The request of `docker swarm init`. */
export interface SwarmInitRequest {
  /**
   * As the user typed it. Empty, or `0.0.0.0:2377`, which the docker command line sends by default:
   * the node's default.
   */
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  /** The address for the traffic of networks, if the user gave one. */
  readonly dataPathAddress?: string | undefined;
  readonly availability: Availability;
  /** Settings that differ from those of every new swarm. `undefined` if there are none. */
  readonly newCluster?: NewClusterSettings | undefined;
  /**
   * Whether to recover from a lost quorum: removes the other managers and continues with this
   * node's state.
   */
  readonly forceNewCluster: boolean;
}

/**
 * The request of `docker swarm join`. Addresses are as the user typed them, as in
 * {@link SwarmInitRequest}.
 */
export interface SwarmJoinRequest {
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  readonly dataPathAddress?: string | undefined;
  readonly remoteAddresses: readonly string[];
  readonly joinToken: string;
  readonly availability: Availability;
}

/** The request to recover from a lost quorum. Not part of Docker's API. */
export interface SwarmRecoveryRequest extends Pick<
  SwarmInitRequest,
  "listenAddress" | "advertiseAddress"
> {
  /** Changes nothing; the response says what would change. */
  readonly dryRun: boolean;
}

/** What a recovery from a lost quorum changed, or would change. */
export interface SwarmRecovery {
  readonly nodeId: string;
  /**
   * The last entry of this manager's log. Of several managers that are left, the one with the
   * latest entry knows most.
   */
  readonly lastEntry: { readonly term: number; readonly index: number };
  /**
   * Entries of the log that are kept although this manager does not know whether they were
   * committed.
   */
  readonly unconfirmedEntries: number;
  /** Managers whose nodes are removed from the swarm. */
  readonly removedManagers: readonly {
    readonly nodeId: string;
    readonly hostname: string;
    readonly address: string;
  }[];
  /** Number of nodes that stay, this one included. */
  readonly nodes: number;
  readonly services: number;
  /** Directory with the state from before, on this node; empty after a dry run. */
  readonly backup: string;
}

/**
 * Manages this node's membership in a swarm. Errors must have a message for users and one of these
 * codes: `already-member`, `not-member`, `not-manager`, `invalid-argument`, `bad-token`, `timeout`,
 * `last-manager`, `unavailable`, `unimplemented`, `locked`, `wrong-key`.
 */
export interface SwarmPort {
  status(): LocalSwarmStatus;
  /** Creates a swarm with this node as its first manager. Returns the node id. */
  init(request: SwarmInitRequest): Promise<string>;
  /**
   * Does the same as `init` with `forceNewCluster`, and reports what changed. Default: not
   * supported.
   */
  recover?(request: SwarmRecoveryRequest): Promise<SwarmRecovery>;
  join(request: SwarmJoinRequest): Promise<void>;
  leave(request: { readonly force: boolean }): Promise<void>;
  /** Returns the join tokens. Works only on managers. */
  joinTokens(): Promise<{ readonly worker: string; readonly manager: string }>;
  /**
   * Returns the unlock key, or "" while autolock is off. Works only on managers. Default: there is
   * none.
   */
  unlockKey?(): Promise<string>;
  /**
   * Returns the link to this manager's dashboard, with its token. Default: there is no dashboard.
   */
  dashboardLink?(): string;
  /** Starts a manager in the state `locked`. */
  unlock?(unlockKey: string): Promise<void>;
  /**
   * Returns the bytes of a backup that `key` encrypts. Empty: the unlock key. `withLayers` adds the
   * stored images and bundles. Default: not supported.
   */
  backup?(
    key: string,
    options?: { readonly withLayers: boolean },
  ): Promise<AsyncIterable<Uint8Array>>;
  /**
   * Makes a node without a swarm the only manager of the swarm in a backup. Default: not supported.
   */
  restore?(request: SwarmRestoreRequest): Promise<SwarmRestore>;
}

/** Invitations and dashboard links for remote users. */
export interface UsersPort {
  /** The addresses at which the managers accept users' TLS connections, as `host:port`. */
  addresses(): readonly string[];
  /**
   * Creates a secret, and lets `store` write its hash. Resolves to the text of the invitation, and
   * the addresses in it.
   */
  invite(
    store: (secretHash: string) => Promise<User>,
  ): Promise<{ readonly user: User; readonly text: string; readonly addresses: readonly string[] }>;
  /**
   * Returns the link to this manager's dashboard over HTTPS, with an expiring token of the user.
   */
  dashboardLink(caller: Caller): string;
}

/** A backup, and how to restore it. */
export interface SwarmRestoreRequest {
  readonly file: AsyncIterable<Uint8Array>;
  readonly key: string;
  /** As for `init`. Empty: not given. */
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  /** This node's availability. `undefined`: as in the backup. */
  readonly availability: "active" | "pause" | "drain" | undefined;
  /** Whether to remove the workers too. */
  readonly withoutNodes: boolean;
  /**
   * Whether to block the volumes of lost machines, until each gets its data by an import. Default:
   * no.
   */
  readonly awaitVolumes?: boolean | undefined;
  /** Whether to check only, and change nothing. */
  readonly dryRun: boolean;
}

/** What a backup contains, and what this node has become. */
export interface SwarmRestore {
  readonly nodeId: string;
  /** As `host:port`. Empty after a dry run. */
  readonly address: string;
  /** When the backup was made, in Unix milliseconds. */
  readonly createdAtMs: number;
  /** Host names of the other managers. */
  readonly removedManagers: readonly string[];
  readonly workers: number;
  readonly services: number;
  readonly secrets: number;
  /**
   * The images and bundles of the state, and how many of them the backup contains. Default: none.
   */
  readonly artifacts?: { readonly named: number; readonly saved: number } | undefined;
  readonly autolock: boolean;
}

export type { LogLine };

/** Which part of a task's output to read. */
export interface LogOptions {
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly follow: boolean;
  /** Number of lines from the end. `undefined` means all. */
  readonly tail: number | undefined;
  readonly sinceMs: number | undefined;
  /** A text filter. Applying it is optional: the API drops lines that do not contain the text. */
  readonly text?: string | undefined;
  /**
   * Approximate number of bytes that may be read ahead of the client. Default: as few as possible.
   */
  readonly readAheadBytes?: number | undefined;
  /**
   * Call it before the first line with the number of lines that exist and will be read. It is
   * needed to show the last lines of several tasks in order. Do not call it if the number is
   * unknown.
   */
  readonly onBacklog?: ((lines: number) => void) | undefined;
  /**
   * With `follow`: whether to wait for a node that cannot be reached, until the task is removed.
   * Default: only if the task may still write lines.
   */
  readonly waitsForNode?: boolean | undefined;
  /**
   * With `follow`: call it with the reason when the task's node cannot be read and is waited for,
   * and with `undefined` when it can be read again.
   */
  readonly onInterruption?: ((error: unknown) => void) | undefined;
  readonly signal: AbortSignal;
}

/** Reads the output of tasks on any node. */
export interface LogsPort {
  /**
   * Returns single lines, or several at a time, which is faster. Throws an error with a message for
   * users if the task's node cannot be reached.
   */
  taskLogs(task: Task, options: LogOptions): AsyncIterable<LogLine | readonly LogLine[]>;
  /**
   * Connects to all logs of a node, including those of removed tasks. Default: a search reports
   * each node as missing.
   */
  ofNode?(node: Node): Promise<NodeLogs>;
}

/** The tasks of this node, as the node itself sees them. */
export interface LocalTasksPort extends LogsPort {
  tasks(): readonly Task[];
}

/** Runs commands in tasks on any node, and copies their files. */
export interface TasksPort {
  /**
   * Opens exec and file access to a task. Aborting `signal` cancels file transfers and closes the
   * streams of commands.
   *
   * @throws TaskAccessError
   */
  access(task: Task, options: { readonly signal: AbortSignal }): Promise<TaskAccess>;
}

/** Information about the machine. */
export interface SystemInfo {
  readonly hostname: string;
  readonly version: string;
  readonly operatingSystem: string;
  readonly osType: string;
  readonly architecture: string;
  readonly kernelVersion: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly rootDirectory: string;
  /** Labels of the machine. Default: none. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Running and stopped tasks of this node. */
  readonly tasks: { readonly running: number; readonly stopped: number };
  readonly runtimeVersion: string;
  readonly buildTime: string;
  readonly gitCommit: string;
}

/** Provides {@link SystemInfo}. */
export interface SystemPort {
  info(): SystemInfo;
}

/** A Docker Engine on the same machine. */
export interface LocalEngine {
  /** Path of its Unix socket. Must not be the socket of this API. */
  readonly socketPath: string;
}

/** The requested settings for a container in one network. */
export interface WantedEndpoint {
  /** Id or name of the network. */
  readonly network: string;
  /** Default: any free address. */
  readonly address?: string | undefined;
  readonly aliases: readonly string[];
  /** The DNS settings of a new container. Absent if it exists already. */
  readonly dns?: Readonly<Record<"servers" | "search" | "options", readonly string[]>> | undefined;
}

/** An address in a swarm network that is ready for a container. */
export interface PreparedEndpoint {
  /** Name of the network in the Docker Engine. */
  readonly engineNetwork: string;
  /** Fields for the container's `EndpointSettings`. */
  readonly settings: object;
  readonly dnsServers: readonly string[];
  /** Search domains for a new container, instead of its own. */
  readonly dnsSearch?: readonly string[] | undefined;
  /** Further labels for a new container. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /**
   * Called when the Engine has responded. Must free the address if no container has it, and must
   * not reject.
   */
  finish(): Promise<void>;
}

/**
 * Connects containers of the node's Docker Engine to swarm networks. Works on managers and workers.
 */
export interface AttachmentsPort {
  /**
   * Returns `undefined` if the swarm has no such network. Throws errors as {@link SwarmPort} or the
   * control API does.
   */
  prepare(wanted: WantedEndpoint): Promise<PreparedEndpoint | undefined>;
  /** Reports the current containers to the managers. Must not reject. */
  synchronise(): Promise<void>;
  /**
   * Called before a container is started: restores networks that were removed from the Engine. Must
   * not reject.
   */
  repair?(): Promise<void>;
  /** The swarm networks that this node is connected to now. */
  networks(): readonly Network[];
  /**
   * Names by id, also of networks that the node has left: stopped containers and events still refer
   * to them. Default: those of `networks`.
   */
  networkNames?(): ReadonlyMap<string, string>;
}

/** The swarm's events on a manager. */
export interface EventsPort {
  /** From `createEventHistory`. */
  readonly history: EventHistory;
  /**
   * Resolves when this manager has applied all changes that were committed before the call. Rejects
   * without a leader.
   */
  readonly catchUp: () => Promise<unknown>;
}

/** Raft, gossip and the load of nodes, as a manager sees them. */
export interface MonitoringPort {
  managers(): Promise<ManagersJson>;
  gossip(): GossipJson;
  load(): Promise<LoadJson>;
}

/** A manager's image and bundle store. Digests are `sha256:` and 64 hexadecimal digits. */
export interface ArtifactsPort {
  /**
   * Returns the digests of the blobs that this manager lacks, and keeps the others for another day.
   */
  missing(digests: readonly string[]): Promise<readonly string[]>;
  /**
   * Stores a blob.
   *
   * @param bases - For a delta upload, the base artifacts from which `content` is reconstructed.
   */
  upload(
    blob: { readonly digest: string; readonly size: number },
    content: AsyncIterable<Uint8Array>,
    bases?: UploadBases,
  ): Promise<void>;
  /**
   * Resolves when a majority of the managers has the uploaded manifest and its blobs, and specs may
   * name it.
   */
  create(digest: string): Promise<void>;
  /** Whether a majority has the artifact. It is kept for another day. */
  has(digest: string): Promise<boolean>;
  /**
   * The artifacts with these digests, for an upload of what differs from them. Default: clients
   * send whole blobs.
   */
  basesOf?(digests: readonly string[]): UploadBases;
  /**
   * Unpacks a layer whose digest the client does not know yet, and stores it under that digest.
   * Default: clients measure each layer first.
   *
   * @param bases - The digests of the artifacts that it may copy from.
   */
  uploadLayer?(
    packed: AsyncIterable<Uint8Array>,
    bases: readonly string[],
  ): Promise<{ readonly digest: string; readonly size: number }>;
}

/**
 * The base artifacts of a delta upload. Its formats are opaque to the API, which only forwards the
 * bytes.
 */
export interface UploadBases {
  /**
   * Streams the index of the pieces (content-defined chunks) in the base blobs. Skips the blobs
   * whose digests are in `except`.
   */
  index(except: readonly string[]): AsyncIterable<Uint8Array>;
  /** Reconstructs a blob from a compressed delta. Its digest is not verified yet. */
  unpack(packed: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>;
}

/**
 * The dependencies that the node provides to the API. "Port" means an interface here, not a TCP
 * port. `control` returns `undefined` on workers.
 */
export interface EnginePorts {
  control(): ControlApi | undefined;
  readonly swarm: SwarmPort;
  readonly logs: LogsPort;
  /**
   * Default: `docker exec` and `docker cp` reach only the containers of the node's Docker Engine.
   */
  readonly tasks?: TasksPort | undefined;
  /** `undefined` outside of a swarm. Default: only managers show tasks. */
  localTasks?(): LocalTasksPort | undefined;
  /**
   * Connects to the volumes of a node, until `signal` is aborted. Default: volumes cannot be
   * exported or imported.
   */
  volumes?(node: Node, signal: AbortSignal): Promise<VolumeAccess>;
  /**
   * Queries a node for the CPU and memory of its tasks. Rejects with the reason. Default: its
   * request gets status 501.
   */
  usage?(
    node: Node,
    request: { readonly taskIds: readonly string[]; readonly withHistory: boolean },
  ): Promise<readonly TaskUsage[]>;
  /**
   * Queries a node for its disks, and for what uses their space. Rejects with the reason. Default:
   * its request gets status 501.
   */
  disks?(node: Node): Promise<DiskReport>;
  /**
   * Asks a node how many requests it has answered for these routes. Rejects with the reason.
   * Default: its request gets status 501.
   */
  routeTraffic?(
    node: Node,
    routes: readonly Pick<RouteCountsJson, "Host" | "Path">[],
  ): Promise<readonly RouteCountsJson[]>;
  readonly system: SystemPort;
  /**
   * Returns the node's Docker Engine while it is available. Requests that do not concern the swarm
   * are forwarded to it. Default: none.
   */
  engine?(): LocalEngine | undefined;
  /** `undefined` outside of a swarm. Default: containers cannot join swarm networks. */
  attachments?(): AttachmentsPort | undefined;
  /** Returns `undefined` on workers. Default: there are only the events of the Docker Engine. */
  events?(): EventsPort | undefined;
  /** Returns `undefined` on workers. Default: its requests get status 501. */
  monitoring?(): MonitoringPort | undefined;
  /** Returns `undefined` on workers. Default: its requests get status 501. */
  artifacts?(): ArtifactsPort | undefined;
  /** Returns `undefined` on workers. Default: users cannot be invited. */
  users?(): UsersPort | undefined;
  /**
   * Probes the network between two nodes, given by id. Resolves to JSON. Default: its request gets
   * status 501.
   */
  checkPath?(from: string, to: string): Promise<readonly object[]>;
  /**
   * Writes a user's request to the node's log, without its body. Called for changes, refusals, and
   * reads that need more than the role `read`. Default: no logging.
   */
  logRequest?(entry: {
    readonly user: string;
    readonly request: string;
    readonly status: number;
  }): void;
  /** Returns the time in Unix milliseconds. */
  now(): number;
}
