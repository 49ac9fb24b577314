import { isAbsolute } from "node:path";
import type { ArtifactSource } from "../artifacts.ts";
import type { AgentClock } from "../clock.ts";
import { AgentError } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import { validateOomScoreBase } from "../execution/oom-score.ts";
import type { TaskNetworks, TaskRelay } from "../task-networks.ts";

/** Options of {@link createDockerExecutor}. */
export interface DockerExecutorOptions {
  /**
   * The node's id in the swarm. Several nodes can share an Engine: each manages only its own
   * containers.
   */
  readonly nodeId: string;
  /** The Engine's Unix socket. Default: `/var/run/docker.sock`. */
  readonly socketPath?: string;
  /**
   * The Unix sockets of the node's own API. A container that mounts one of them, or the Engine's
   * socket, reaches the first, also after a restart of the node. Needs Linux, and `memoryFolder`.
   * Default: none; containers get what they mount.
   */
  readonly apiSockets?: readonly string[] | undefined;
  /** The value of `{{.Node.Hostname}}`. Default: the machine's hostname. */
  readonly nodeHostname?: string;
  /** Overlay networks. Default: none; tasks with networks are refused. */
  readonly networks?: TaskNetworks;
  /**
   * Published ports without overlay networks. Default: none; tasks with `relayNetworkIds` are
   * refused.
   */
  readonly relay?: TaskRelay | undefined;
  /** Stored images and bundles. Default: none; tasks with them are refused. */
  readonly artifacts?: ArtifactSource | undefined;
  /**
   * Folder for the files of secrets and configs. It must be on a tmpfs, and the Engine must see it
   * at the same path. Default: a folder below `/run` or `/dev/shm`. macOS has no tmpfs, so there it
   * is on the disk, in `directory`.
   */
  readonly memoryFolder?: string;
  /**
   * An existing folder for bundles, and for two small files. With those, a restarted agent notices
   * containers that have ended, although the Engine is still down, and thaws containers that a copy
   * of their volumes has left frozen. It also has the records of the disks that tasks keep data on;
   * without it, no task waits for its disk. Default: none.
   */
  readonly directory?: string;
  /**
   * Whether to remove unused images that are older than a day when the disk is full. Default:
   * false.
   */
  readonly pruneImages?: boolean;
  /**
   * The `oom_score_adj` of tasks whose spec has none, from 0 to 1000. Positive scores of specs are
   * mapped to the range above it. Default: 0.
   */
  readonly oomScoreBase?: number | undefined;
  /**
   * Whether copies of volumes keep a format that earlier releases can read. Each copy then costs as
   * much as a list of all its files. Default: false.
   */
  readonly holdsUpgrade?: boolean | undefined;
  /** Default: the system clock. */
  readonly clock?: AgentClock;
  /** Default: no logging. */
  readonly logger?: AgentLogger;
}

export const SOCKET_PATH_DEFAULT = "/var/run/docker.sock";

/** @throws AgentError `options-invalid`. */
export function validateDockerOptions(options: DockerExecutorOptions): void {
  if (options.nodeId === "") throw invalid("nodeId is empty");
  validateOomScoreBase(options.oomScoreBase);
  for (const name of ["socketPath", "memoryFolder"] as const) {
    const path = options[name];
    if (path !== undefined && !isAbsolute(path)) throw invalid(`${name} must be an absolute path`);
  }
  if (options.apiSockets?.every(isAbsolute) === false) {
    throw invalid("apiSockets must be absolute paths");
  }
}

function invalid(what: string): AgentError {
  return new AgentError("options-invalid", `docker executor options: ${what}`);
}
