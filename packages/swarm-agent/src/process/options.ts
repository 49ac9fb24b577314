import type { ArtifactSource } from "../artifacts.ts";
import type { AgentClock } from "../clock.ts";
import { AgentError } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import { validateOomScoreBase } from "../execution/oom-score.ts";
import { GRACE_PERIOD_MS_MAX } from "../limits.ts";
import type { TaskNetworks, TaskRelay } from "../task-networks.ts";

/** Options of {@link createProcessExecutor}. */
export interface ProcessExecutorOptions {
  /** Folder for the tasks' output, logs and exit codes. Created if it does not exist. */
  readonly directory: string;
  /**
   * Working directory of tasks whose spec has none, unless they have a user of their own, and so a
   * home. Default: that of the agent's process.
   */
  readonly defaultWorkingDirectory?: string;
  /** The value of `{{.Node.Hostname}}`. Default: the machine's hostname. */
  readonly nodeHostname?: string;
  /**
   * Environment from which tasks inherit basic variables such as PATH and HOME. Default: the
   * agent's own.
   */
  readonly nodeEnvironment?: Readonly<Record<string, string | undefined>>;
  /** Grace period of tasks whose spec has an invalid one. Milliseconds, default 10 000. */
  readonly stopGracePeriodMs?: number;
  /**
   * Overlay networks. Each task with addresses gets a network namespace, which requires Linux and
   * root. Default: none; such tasks are refused.
   */
  readonly networks?: TaskNetworks;
  /**
   * Ports and addresses of processes with networks. Default: none; tasks with `relayNetworkIds` are
   * refused.
   */
  readonly relay?: TaskRelay | undefined;
  /** Bundles. Default: none; tasks with them are refused. */
  readonly artifacts?: ArtifactSource | undefined;
  /**
   * Awaited when a new task is in `heldTaskIds`, before anything of it exists outside of
   * `directory`. Store these ids elsewhere, for `endAbandonedProcesses`.
   */
  readonly onHeld?: (() => Promise<void>) | undefined;
  /**
   * The `oom_score_adj` of tasks whose spec has none, from 0 to 1000. Positive scores of specs are
   * mapped to the range above it. Needs Linux. Default: such tasks inherit the agent's score.
   */
  readonly oomScoreBase?: number | undefined;
  /** Default: the system clock. */
  readonly clock?: AgentClock;
  /** Default: nothing is logged. */
  readonly logger?: AgentLogger;
}

/** The same as in Docker. */
export const STOP_GRACE_PERIOD_MS_DEFAULT = 10_000;

/** @throws AgentError `options-invalid`. */
export function validateProcessOptions(options: ProcessExecutorOptions): void {
  if (options.directory === "") throw invalid("directory is empty");
  validateOomScoreBase(options.oomScoreBase);
  const { stopGracePeriodMs = STOP_GRACE_PERIOD_MS_DEFAULT } = options;
  if (!(stopGracePeriodMs >= 0 && stopGracePeriodMs <= GRACE_PERIOD_MS_MAX)) {
    throw invalid(`stopGracePeriodMs must be from 0 to ${GRACE_PERIOD_MS_MAX}`);
  }
}

function invalid(what: string): AgentError {
  return new AgentError("options-invalid", `process executor options: ${what}`);
}
