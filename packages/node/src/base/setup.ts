import type { EnginePorts } from "@waggle/engine-api";
import type { ResumeTasks } from "@waggle/swarm-agent";
import type { GenericResource, Labels, SwarmStore } from "@waggle/swarm-state";
import type { Conditions } from "./conditions.ts";
import type { Logger } from "./logger.ts";
import type { DashboardSettings, UserSettings } from "./settings.ts";

/** A node's startup configuration and shared services, apart from its platform. */
export interface NodeSetup {
  /** The node's name in listings. */
  readonly hostname: string;
  readonly dataDirectory: string;
  /** `--listen-addr` of `run`, as `host:port` with an IP address. Port 0: any free port. */
  readonly listenAddress: string | undefined;
  /**
   * `--advertise-addr` of `run`: the address at which other nodes reach this one, as typed by the
   * user.
   */
  readonly advertiseAddress?: string | undefined;
  /** Current addresses of other nodes, as `host:port`, if the known ones may be outdated. */
  readonly peerAddresses?: readonly string[] | undefined;
  /** Dashboard settings, used while this node is a manager. Default: no dashboard. */
  readonly dashboard?: DashboardSettings | undefined;
  /** Remote user access settings, used while this node is a manager. Default: no remote access. */
  readonly users?: UserSettings | undefined;
  /** Returns the dependencies for an Engine API server on this node. */
  readonly enginePorts: () => EnginePorts;
  /** The Docker Engine's Unix socket. `undefined`: there was none at the start. */
  readonly engineSocket: string | undefined;
  /**
   * A Docker Engine that may start later; used if there is no `engineSocket`. Default: the node
   * runs no containers.
   */
  readonly lateEngine?: LateEngine | undefined;
  /**
   * The node's own API sockets. A container that mounts any of them, or the Engine's socket, is
   * connected to the first in this list. Default: none.
   */
  readonly apiSockets?: readonly string[] | undefined;
  /** Labels of the machine, which constraints can use as `engine.labels.…`. Default: none. */
  readonly labels?: Labels | undefined;
  /**
   * What the node offers to tasks besides processors and memory, such as GPUs. Default: nothing.
   */
  readonly genericResources?: readonly GenericResource[] | undefined;
  /** The ports on which the node serves routes. 0: any free port. Default: 80 and 443. */
  readonly routePorts?:
    | { readonly http?: number | undefined; readonly https?: number | undefined }
    | undefined;
  /** What happens to this node's tasks when it was removed from the swarm. Default: `stop`. */
  readonly tasksWhenRemoved?: "stop" | "keep" | undefined;
  /** Which tasks start again after a reboot, while no manager can be reached. Default: `none`. */
  readonly resumeTasks?: ResumeTasks | undefined;
  /**
   * Whether secrets are kept on the disk, for a reboot without managers. Not on a manager with
   * autolock. Default: no.
   */
  readonly storesSecrets?: boolean | undefined;
  /**
   * The node reports a condition when a disk's free space falls below this percentage of its size,
   * counting at most one terabyte. Default: 0 (never).
   */
  readonly diskWarningPercent?: number | undefined;
  /**
   * Whether a manager holds the swarm's state version, and each node the format of its standby
   * copies, so that they can go back to the release that they were upgraded from. Default: no.
   */
  readonly holdsUpgrade?: boolean | undefined;
  /** Time without the leader after which a manager may start an election. Default: 500. */
  readonly electionTimeoutMs?: number | undefined;
  /**
   * Whether the node may use overlay networks. Otherwise it works as it does without root. Default:
   * yes.
   */
  readonly usesOverlay?: boolean | undefined;
  /**
   * Whether the tasks are to stop with the node. Its relay then ends with its process. Default: no.
   */
  readonly stopsTasks?: boolean | undefined;
  readonly program: NodeProgram;
  readonly logger: Logger;
  readonly conditions: Conditions;
  /** Cleans up after earlier nodes that used this data directory. Default: no clean-up. */
  readonly tenancy?: DataDirectoryHistory | undefined;
  /**
   * Called when the managers reject this node because another process, at `address`, uses the same
   * node id.
   */
  readonly onCopyRefused?: (address: string) => void;
  /**
   * Called when the member should start again at the machine's new address, unless it has `stopped`
   * by then.
   */
  readonly onNewAddress?: (stopped: AbortSignal) => void;
  /** Called with the state of each manager that starts on this node, before it applies its log. */
  readonly onStore?: ((store: Pick<SwarmStore, "view" | "subscribe">) => void) | undefined;
  /** Runs `change` when no join, leave or other change of the membership is in progress. */
  readonly inTurn: (change: () => Promise<void>) => Promise<void>;
}

/**
 * Records which nodes have used the data directory, and cleans up what earlier ones left on this
 * machine. No method rejects.
 */
export interface DataDirectoryHistory {
  /** Removes the leftovers of earlier nodes. Call it if this node has no identity yet. */
  endPredecessors(): Promise<void>;
  /** Registers a member. Call it before the member uses the machine. */
  begin(nodeId: string, signal: AbortSignal): Promise<void>;
  /** Records the member's process tasks. */
  recordTasks(nodeId: string): Promise<void>;
  /** Call it when the member has set up overlay networks. */
  ownOverlay(nodeId: string): void;
  /** Call it when the node has left its swarm. What it could not remove itself is removed later. */
  left(): Promise<void>;
  close(): Promise<void>;
}

/**
 * The program that contains the node. A bundled program must describe itself, because this
 * package's files are not in it.
 */
export interface NodeProgram {
  /**
   * Shown in `docker version` and `docker node ls`. A running relay of another version is replaced.
   */
  readonly version: string;
  /** A command that calls `runRelay` of `@waggle/relay/server`. Default: that package's own. */
  readonly relay?: readonly [string, ...string[]] | undefined;
  /** A command that calls `runFallbackDns` of `@waggle/host-network`. */
  readonly nameStandIn: readonly [string, ...string[]];
}

/** A Docker Engine that did not run when the node started. */
export interface LateEngine {
  /** `undefined` until it was found. */
  readonly socket: () => string | undefined;
  /** Resolves to the Engine's socket once it is found. Never rejects. */
  readonly found: Promise<string>;
}

/** The socket of the node's Engine now. `undefined`: it has none. */
export function engineSocketOf(
  context: Pick<NodeSetup, "engineSocket" | "lateEngine">,
): string | undefined {
  return context.engineSocket ?? context.lateEngine?.socket();
}
