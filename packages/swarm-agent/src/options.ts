import type { ManagerPeer, NodeDescription, Task, TaskReason, Trust } from "@waggle/swarm-state";
import { RESUME_TASKS, type ResumeTasks } from "./isolation/restart-rules.ts";
import type { AgentClock } from "./clock.ts";
import type { NetworkUpdate } from "./dependencies/network-tracker.ts";
import type { SecretsOnDisk } from "./dependencies/secrets-on-disk.ts";
import { AgentError } from "./errors.ts";
import type { AgentLogger } from "./events.ts";
import type { Executor, StepOptions } from "./executor.ts";
import { TASKS_MAX } from "./limits.ts";
import type { DialManager } from "./session/session.ts";
import type { RecordFiles } from "./system/record-files.ts";

/** Options of {@link createAgent}. */
export interface AgentOptions {
  /** The node's id in the swarm. */
  readonly nodeId: string;
  /**
   * Folder for the agent's records of tasks and networks. Created if it does not exist. Only one
   * agent may use it at a time.
   */
  readonly directory: string;
  /**
   * Folder in which the logs of removed tasks stay for a week. Default: a log is removed with its
   * task.
   */
  readonly keptLogsDirectory?: string | undefined;
  /** The executors of the node. The first one that supports a task runs it. */
  readonly executors: readonly Executor[];
  /** Opens a connection to a manager. */
  readonly dial: DialManager;
  /**
   * Returns the managers to try until one has sent the current list, and again if all managers of
   * that list fail.
   */
  readonly initialManagers: () => readonly ManagerPeer[];
  /**
   * Returns the node's description. Called for each session and every 20 seconds. The agent adds
   * the names of its executors, and the version, labels and plugins of the Docker Engine.
   */
  readonly describe: () => NodeDescription;
  /**
   * Called when the node's networks change, before the tasks of the same message start. After each
   * complete set of assignments it gets all networks, and after a restart the stored ones. Errors
   * are logged.
   */
  readonly onNetworks?: (update: NetworkUpdate) => void;
  /**
   * Called with the node's trust, if its description has `tls`. `isFirst`: the session has just
   * begun, so the value is up to date.
   */
  readonly onTrust?: (trust: Trust, options: { readonly isFirst: boolean }) => void;
  /**
   * Returns the approximate number of nodes. In a large swarm, agents that lose their manager do
   * not reconnect all at once, and wait longer for a connection. Default: 0.
   */
  readonly swarmSize?: () => number;
  /** Returns the timeout multiplier for a manager under CPU pressure. Default: 1. */
  readonly slowdown?: (managerId: string) => number;
  /**
   * Whether another source, such as gossip, considers a manager dead. The agent then leaves it at
   * its first missing heartbeat. Default: no.
   */
  readonly seemsDead?: (managerId: string) => boolean;
  /** Which tasks start again after a reboot, while no manager can be reached. Default: `none`. */
  readonly resumeTasks?: ResumeTasks | undefined;
  /**
   * Whether the node reaches no other node. It then restarts no task that must not run twice.
   * Default: never.
   */
  readonly isCutOff?: (() => boolean) | undefined;
  /** Returns an id that changes with each boot of the machine. Default: that of Linux. */
  readonly bootId?: (() => Promise<string>) | undefined;
  /** Where the records are stored. Default: the file system of this machine. */
  readonly recordFiles?: RecordFiles;
  /**
   * A file system private to this agent that survives a restart, but not a reboot. It stores the
   * latest networks and secrets. Default: on Linux and without `recordFiles`, a folder in `/run` or
   * `/dev/shm`.
   */
  readonly memoryFiles?: RecordFiles;
  /**
   * Returns which secrets are kept over a reboot. Called every few seconds. Default: `issued-keys`.
   */
  readonly secretsOnDisk?: () => SecretsOnDisk;
  /** Default: the system clock. */
  readonly clock?: AgentClock;
  /** Returns a number from 0 (inclusive) to 1 (exclusive). Default: `Math.random`. */
  readonly random?: () => number;
  /** Default: no logging. */
  readonly logger?: AgentLogger;
  /** Maximum number of tasks on the node. More are rejected. Default and upper limit: 10 000. */
  readonly tasksMax?: number;
  /**
   * Delays the start of a task until it resolves. It is called before the task becomes `starting`,
   * and again before each attempt to start it. Default: no task waits.
   */
  readonly admit?: ((task: Task, options: StepOptions) => Promise<void>) | undefined;
  /**
   * A readiness probe, polled after a task starts. The task stays `starting` while this returns a
   * reason, which becomes its message. A `failure` means that the task responded incorrectly; after
   * its health check's start period, that makes it unhealthy, by default with the reason
   * `unhealthy-start`.
   */
  readonly whyNotReady?:
    | ((
        task: Task,
      ) => Promise<string | { readonly failure: string; readonly reason?: TaskReason } | undefined>)
    | undefined;
  /**
   * What happens to the tasks when the managers no longer know this node, because it was removed
   * from the swarm. Default: `stop`, because other nodes run their replacements.
   */
  readonly tasksWhenRemoved?: "stop" | "keep" | undefined;
}

/** @throws AgentError `options-invalid`. */
export function validateAgentOptions(options: AgentOptions): void {
  if (options.nodeId === "") throw invalid("nodeId is empty");
  if (options.directory === "") throw invalid("directory is empty");
  const names = options.executors.map((executor) => executor.name);
  if (new Set(names).size !== names.length) throw invalid("two executors have the same name");
  const { tasksMax = TASKS_MAX, resumeTasks = "none" } = options;
  if (!RESUME_TASKS.includes(resumeTasks)) throw invalid("resumeTasks must be none, safe or all");
  if (!Number.isSafeInteger(tasksMax) || tasksMax < 1 || tasksMax > TASKS_MAX) {
    throw invalid(`tasksMax must be a whole number from 1 to ${TASKS_MAX}`);
  }
}

function invalid(what: string): AgentError {
  return new AgentError("options-invalid", `agent options: ${what}`);
}
