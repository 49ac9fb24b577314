import { constants } from "node:os";
import type { ContainerStatus, Task } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import { monotonicMs } from "../../clock.ts";
import { signalNumber } from "../../execution/signals.ts";
import type { UsageReading } from "../../executor.ts";
import { KILL_TIMEOUT_MS } from "../../limits.ts";
import { readGroupMounts } from "../../system/control-group.ts";
import { kill, readProc } from "../../system/processes.ts";
import type { Container } from "../engine/container.ts";
import { INSPECT_RETRY_MS } from "../limits.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { watchExit } from "../processes/exit-watch.ts";
import { createUsageReader, type UsageReader } from "../processes/group-usage.ts";
import type { ContainerPid } from "../processes/local-processes.ts";
import { exitUnobservedError } from "./exit.ts";

/**
 * How long a task of a job, whose container has ended while the Engine is unreachable, waits to
 * learn its exit code. Other tasks fail at the next check, so that they get no more traffic.
 */
const JOB_EXIT_WAIT_MS = 60_000;

/**
 * Interval at which a container's process is checked after the agent itself has sent it a signal.
 */
const STOPPED_POLL_MS = 100;

type Dependencies = Pick<DockerDependencies, "processes" | "exits" | "clock">;

/**
 * The main process of a container. While the Engine is unreachable, the agent monitors and stops it
 * directly.
 */
export class ContainerProcess {
  readonly #deps: Dependencies;
  #known: ContainerPid | undefined;
  /**
   * Whether the process was visible on this machine while the Engine reported it as running.
   * `undefined`: only an earlier agent has seen it.
   */
  #wasFound: boolean | undefined;
  #readUsage: UsageReader | undefined;

  /** @param recorded What an earlier agent has seen. */
  constructor(deps: Dependencies, recorded: ContainerStatus | undefined) {
    this.#deps = deps;
    if (recorded !== undefined && recorded.pid > 0) this.#known = recorded;
  }

  /**
   * The last known pid, which the Engine forgets when the container ends. 0 if it has never run.
   */
  get pid(): number {
    return this.#known?.pid ?? 0;
  }

  /** Records the container's pid. Call it with each inspection result. */
  async recordPid({ id: containerId, pid }: Container): Promise<void> {
    if (pid <= 0 || (pid === this.pid && this.#wasFound !== undefined)) return;
    this.#known = { containerId, pid };
    this.#readUsage = undefined;
    this.#wasFound = await this.#deps.processes.isAlive(this.#known).catch(() => false);
  }

  async state(): Promise<"running" | "ended" | "unknown"> {
    const { processes } = this.#deps;
    if (this.#known === undefined) return "unknown";
    const isAlive = await processes.isAlive(this.#known).catch(() => undefined);
    if (isAlive !== false) return isAlive === true ? "running" : "unknown";
    return (this.#wasFound ?? (await processes.isEngineLocal())) ? "ended" : "unknown";
  }

  /** Measures the container without the Engine. `undefined` if that is not possible. */
  async usage(): Promise<UsageReading | undefined> {
    if (this.#known === undefined || this.#wasFound !== true) return undefined;
    const { pid, containerId } = this.#known;
    this.#readUsage ??= createUsageReader(
      readGroupMounts(),
      await readProc(pid, "cgroup"),
      containerId,
    );
    return this.#readUsage?.();
  }

  /**
   * Calls `onExit` soon after the process of a task with traffic has ended. Returns a function that
   * ends the watch.
   */
  watchExit({ addresses, targetPorts }: Task, onExit: () => void): () => void {
    let unwatch = (): void => undefined;
    let isOver = (addresses ?? targetPorts) === undefined;
    // An Engine on another machine has other pids.
    void this.state().then((state) => {
      if (isOver || state === "unknown" || this.#known === undefined) return;
      if (state === "ended") onExit();
      else unwatch = watchExit(this.#known, this.#deps.exits, onExit);
    });
    return () => {
      isOver = true;
      unwatch();
    };
  }

  /**
   * Returns a check that throws if the process has ended, and the Engine had its time to report the
   * exit code.
   */
  failIfEnded({ jobIteration }: Task): () => Promise<void> {
    const waitMs = jobIteration === undefined ? INSPECT_RETRY_MS : JOB_EXIT_WAIT_MS;
    let endedAtMs: number | undefined;
    return async () => {
      const hasEnded = (await this.state()) === "ended";
      const nowMs = monotonicMs(this.#deps.clock);
      endedAtMs = hasEnded ? (endedAtMs ?? nowMs) : undefined;
      if (endedAtMs !== undefined && nowMs - endedAtMs >= waitMs) throw exitUnobservedError();
    };
  }

  /**
   * Sends the stop signal, and SIGKILL after the grace period. Resolves with whether the process is
   * known to have ended.
   */
  async stop(stopSignal: string, graceMs: number, signal: AbortSignal): Promise<boolean> {
    return (
      (await this.#signalAndWait(signalNumber(stopSignal), graceMs, signal)) || this.kill(signal)
    );
  }

  /**
   * Kills the main process. The kernel then kills the container's other processes; with `hostPid`,
   * the containerd shim does.
   */
  kill(signal: AbortSignal): Promise<boolean> {
    return this.#signalAndWait(constants.signals.SIGKILL, KILL_TIMEOUT_MS, signal);
  }

  async #signalAndWait(number: number, waitMs: number, signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#deps;
    let state = await this.state();
    try {
      if (state === "running") kill(this.pid, number);
    } catch {
      // Only root may signal the processes of other users.
      return false;
    }
    const untilMs = monotonicMs(clock) + waitMs;
    while (state === "running" && monotonicMs(clock) < untilMs) {
      await sleep(clock, STOPPED_POLL_MS, signal);
      signal.throwIfAborted();
      state = await this.state();
    }
    return state === "ended";
  }
}
