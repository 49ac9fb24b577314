// The messages that this package exchanges with `swarm-node machine setup` and `machine uninstall`,
// which run on the machine. Both sides always have the same release.
import type { InitRequestJson, SwarmInfoJson } from "@waggle/client";

/** The addresses that the user has given to `machine add`. */
export interface WantedAddresses {
  readonly advertiseAddr?: string | undefined;
  readonly listenAddr?: string | undefined;
}

/** The name of the file with the {@link UpgradeHold}, in `PREFIX/lib/waggle`. */
export const HOLD_FILE = "upgrade-hold.json";

/** A machine's state before a held update. While it is stored, the node has `--hold-upgrade`. */
export interface UpgradeHold {
  /** The name of the release to roll back to. */
  readonly release: string;
  readonly nodeId: string;
  readonly wasManager: boolean;
  /** The swarm's state version. A rollback is safe until it rises. */
  readonly stateVersion: number;
}

/** Parses {@link HOLD_FILE}. Undefined if it is damaged. */
export function parseHold(text: string): UpgradeHold | undefined {
  try {
    const {
      release = "",
      nodeId,
      wasManager,
      stateVersion,
    } = JSON.parse(text) as Partial<UpgradeHold>;
    if (
      !/^\w[\w.+-]*$/.test(release) ||
      typeof nodeId !== "string" ||
      typeof stateVersion !== "number"
    ) {
      return undefined;
    }
    return { release, nodeId, wasManager: wasManager === true, stateVersion };
  } catch {
    return undefined;
  }
}

/** Begins or ends the hold of a machine. */
export type HoldChange =
  | { readonly type: "hold" | "rollback"; readonly hold: UpgradeHold }
  | { readonly type: "finalize" };

export interface SetupRequest {
  /** Absent: a held machine stays held. */
  readonly holdChange?: HoldChange | undefined;
  /** The user of ssh, who must be able to open the socket. */
  readonly user: string;
  /** The ids of the nodes in the swarm that the machine is added to, if that is known. */
  readonly members: readonly string[] | undefined;
  /** The path by which Node was started. It can be a link. */
  readonly node: string;
  /** Restarts the node even if its release is unchanged, so that it finds new programs. */
  readonly mustRestart?: boolean | undefined;
  /** Options of `run` to set, such as `--advertise-addr=eth1`. The node keeps its other options. */
  readonly options?: readonly string[] | undefined;
  /** A node whose address is gone may not start without these. */
  readonly wanted?: WantedAddresses | undefined;
}

export interface SetupResult {
  /** Messages for the user. */
  readonly notes: readonly string[];
  /** The path of the Node.js binary that runs the node. */
  readonly node: string;
  /** The group id of the socket, if the node runs as root. */
  readonly gid: number | undefined;
  /** Whether the node was started in another way, and so was left as it is. */
  readonly isForeign: boolean;
  /** Present if the Engine is in a Docker Swarm. */
  readonly besideDocker?: DockerSwarmCoexistence | undefined;
}

/** How a node avoids the ports and subnets of Docker Swarm. */
export interface DockerSwarmCoexistence {
  /** The UDP port of Docker's networks. */
  readonly port: number;
  readonly listenAddr: string;
  readonly init: InitRequestJson;
}

/**
 * Begins each line that is meant for this package. The start files of a shell may print other
 * lines.
 */
export const LINE_MARK = "waggle:";

/**
 * Whether the managers have told the node that it is not a member any more. Then it has nothing to
 * lose by leaving.
 */
export function wasRemoved(swarm: Pick<SwarmInfoJson, "Error" | "ErrorReason">): boolean {
  return swarm.ErrorReason === "removed";
}
