import { constants } from "node:os";
import type { ContainerStatus, PortConfig, Task, TaskAccess } from "@waggle/swarm-state";
import { followsCompose, orAborted } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import {
  ExecutorError,
  exitedInStart,
  failAs,
  startFailed,
  unhealthy,
  unsupported,
} from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import { checkOf, tolerateUnhealthyStart } from "../execution/health-rules.ts";
import type {
  Controller,
  LogLine,
  LogOptions,
  OpenLogFiles,
  StepOptions,
  TaskExit,
  UsageReading,
} from "../executor.ts";
import { moveFilesTo } from "../system/open-files.ts";
import { GRACE_PERIOD_MS_MAX, KILL_TIMEOUT_MS } from "../limits.ts";
import type { PortSource } from "../ports/task-port.ts";
import { killExecs } from "./access/exec-records.ts";
import type { ProcessBundles } from "./bundle.ts";
import { readExit, requireSameBoot } from "./exit.ts";
import { type FolderWatch, watchFolder } from "./folder-watch.ts";
import type { ProcessLimits } from "./groups/process-limits.ts";
import { hasHealthCheck, HealthMonitor } from "./health/health-monitor.ts";
import { probeOf } from "./health/run-probe.ts";
import { launch, type LaunchSpec } from "./launch.ts";
import { KILLED_POLL_MS, LAUNCH_TIMEOUT_MS } from "./limits.ts";
import { LogCollector } from "./logs/collector.ts";
import { logSettings } from "./logs/log-options.ts";
import { readLog } from "./logs/read-log.ts";
import { keepResolverFilesMounted } from "./mounts/remount-resolver-files.ts";
import type { ProcessMounts } from "./mounts/process-mounts.ts";
import type { ProcessNetwork } from "./network/process-network.ts";
import { OutputWatch } from "./output-watch.ts";
import type { OwnUser } from "./own-users.ts";
import { isLaunched, isOver, observeProcess, signalGroup, signalMain } from "./process-state.ts";
import type { ProcessState } from "./process-state.ts";
import type { TaskFiles } from "./task-files.ts";
import { readSessionUsage } from "./usage.ts";

export interface ProcessControllerOptions {
  readonly task: Task;
  readonly files: TaskFiles;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  readonly network: ProcessNetwork;
  readonly limits: ProcessLimits;
  readonly mounts: ProcessMounts;
  readonly bundles?: ProcessBundles | undefined;
  readonly ownUser?: OwnUser | undefined;
  /**
   * Resolves the command, its environment and its working directory. Rejects if that is not
   * possible.
   */
  readonly plan: (task: Task) => Promise<LaunchSpec>;
  readonly onHeld?: (() => Promise<void>) | undefined;
  /** Checks the task before anything is created. @throws ExecutorError `spec-unsupported`. */
  readonly check: (task: Task) => Promise<void>;
  readonly stopSignal: number;
  readonly stopGracePeriodMs: number;
}

/**
 * Creates the controller of one process. Its state is in the task's folder, so that a later agent
 * can continue.
 */
export async function openProcessController(
  options: ProcessControllerOptions,
): Promise<Controller> {
  const controller = new ProcessController(options);
  await controller.adopt();
  return controller;
}

class ProcessController implements Controller {
  readonly #options: ProcessControllerOptions;
  readonly #files: TaskFiles;
  readonly #collector: LogCollector;
  /** `undefined` before the checks begin, and for a task without a health check. */
  #health: HealthMonitor | undefined;
  #watch: FolderWatch | undefined;
  #output: OutputWatch | undefined;
  #status: ContainerStatus | undefined;
  #ports: PortSource | undefined;
  #outputEnded = false;
  #released = false;
  #removed = false;

  constructor(options: ProcessControllerOptions) {
    this.#options = options;
    this.#files = options.files;
    const { logs: directory, stdout, stderr } = options.files;
    const limits = { fileBytesMax: logSettings(options.task.spec.logDriver).fileBytesMax };
    this.#collector = new LogCollector({ directory, stdout, stderr, clock: options.clock, limits });
  }

  /** Adopts a process that an earlier agent started, if any. */
  async adopt(): Promise<void> {
    const state = await this.#observe();
    if (state.kind === "never-started") return;
    this.#follow();
    if (isOver(state)) await this.#cleanUp();
  }

  async prepare(options: StepOptions): Promise<void> {
    this.#assertUsable();
    await this.#options.check(this.#options.task);
    await this.#options.limits.check();
    await this.#files.create().catch(failAs("temporary", "could not create the task's folder"));
    await this.#options.onHeld?.();
    await this.#options.bundles?.provide(options);
    await this.#options.network.join(options);
  }

  async start(options: StepOptions): Promise<void> {
    const { signal } = options;
    this.#assertUsable();
    let state = await this.#observe();
    if (!isLaunched(state)) state = await this.#untilLaunched(signal);
    // If the shell did not start in time, start another one. The file `shim` ensures that only one
    // of them runs the command.
    if (state.kind === "never-started" || state.kind === "launching") {
      await this.#options.bundles?.provide(options);
      const planned = await this.#options.plan(this.#options.task);
      signal.throwIfAborted();
      await this.#files.create();
      const enterGroups = await this.#options.limits.create();
      const enterNetwork = await this.#options.network.create(options);
      await this.#options.mounts.create(options, async (namespaceFd) => {
        signal.throwIfAborted();
        await this.#files.putLaunch(await this.#files.table.bootId());
        this.#follow();
        const enter = [...enterGroups, ...enterNetwork, ...planned.enter];
        const onExit = this.#watch?.awaitChild() ?? (() => undefined);
        await launch(this.#files, { ...planned, enter, namespaceFd }, onExit);
      });
      state = await this.#untilLaunched(signal);
    }
    if (state.kind === "launching") throw startFailed("its shell did not start in time");
    await this.#untilHealthy(options);
  }

  async wait({ signal, onServing }: StepOptions): Promise<TaskExit> {
    this.#assertUsable();
    const health = this.#checkHealth();
    const state = await this.#untilState(
      (current) => isOver(current) || health?.status === "unhealthy",
      { signal },
    ).finally(keepResolverFilesMounted(this.#files));
    onServing?.(false);
    if (!isOver(state)) throw await this.#stopUnhealthy({ signal });
    await this.#cleanUp();
    if (state.kind === "ended") return readExit(this.#options, state.exitCode);
    if (state.kind === "lost") await requireSameBoot(this.#files);
    throw new ExecutorError(
      "exit-unknown",
      state.kind === "lost"
        ? "the process ended with an unknown exit code: it was killed from outside the swarm, the machine stopped, or the disk could not be written"
        : "there is no process: its record on this node was lost",
    );
  }

  async shutdown({ signal }: StepOptions): Promise<void> {
    this.#health?.close();
    let state = await this.#launchedOrNever(signal);
    if (state.kind === "running") await this.#options.network.leave({ signal });
    if (state.kind === "running" && this.#options.stopSignal !== constants.signals.SIGKILL) {
      await this.#signal(signalMain, this.#options.stopSignal);
      const timeoutMs = Math.min(this.#options.stopGracePeriodMs, GRACE_PERIOD_MS_MAX);
      state = await this.#untilState(isOver, { signal, timeoutMs });
    }
    if (state.kind === "running") await this.#kill(signal);
    await this.#cleanUp();
  }

  async terminate(): Promise<void> {
    const { signal } = new AbortController();
    const state = await this.#launchedOrNever(signal);
    if (state.kind === "running") await this.#kill(signal);
    await this.#cleanUp();
  }

  async remove(): Promise<void> {
    if (this.#removed) return;
    await this.terminate();
    this.#removed = true;
    await this.release();
    await this.#files.remove();
  }

  async release(): Promise<void> {
    this.#released = true;
    this.#health?.close();
    this.#output?.close();
    this.#watch?.close();
    this.#watch = undefined;
    await this.#collector.close();
    this.#collector.poke();
  }

  status(): ContainerStatus | undefined {
    return this.#status;
  }

  /** The process itself listens on these ports of its node. */
  ports(): readonly PortConfig[] | undefined {
    const isRunning = this.#status !== undefined && this.#status.exitCode === undefined;
    return isRunning ? this.#options.task.hostPorts : undefined;
  }

  logs(options: LogOptions): AsyncIterable<LogLine> {
    this.#assertUsable();
    if (!logSettings(this.#options.task.spec.logDriver).keepsOutput) {
      const reason = "configured logging driver does not support reading";
      throw unsupported(`reading the log failed: ${reason}`);
    }
    const ended = (): boolean => this.#outputEnded || this.#released;
    return readLog({ collector: this.#collector, options, ended });
  }

  async logFiles(): Promise<OpenLogFiles> {
    // On a full disk, the lines that were collected before can still be read.
    await this.#collector.collect().catch(() => undefined);
    await using opened = new AsyncDisposableStack();
    const { previous, current } = opened.use(await this.#collector.openFiles());
    const files = [previous, current].filter((file) => file !== undefined);
    return moveFilesTo(files, opened);
  }

  async access({ signal }: StepOptions): Promise<TaskAccess> {
    const { createProcessAccess } = await import("./access/process-access.ts");
    return createProcessAccess({
      ...this.#options,
      ports: await this.#openPorts(),
      signal,
      plan: (task) => this.#planInside(task),
      isRunning: async () => (await this.#observe()).kind === "running",
    });
  }

  async listens(): Promise<boolean> {
    return (await (await this.#openPorts()).listeners()).some(({ isLocal }) => isLocal !== true);
  }

  /** Measures the processes in the session that the task's shell leads. */
  async usage(): Promise<UsageReading | undefined> {
    const shell = await this.#files.shim();
    return shell && readSessionUsage(shell.pid);
  }

  async #openPorts(): Promise<PortSource> {
    const { createProcessPorts } = await import("./access/process-ports.ts");
    return (this.#ports ??= createProcessPorts(this.#options));
  }

  /** Plans a further command in the running task. */
  async #planInside(task: Task): Promise<LaunchSpec> {
    const { plan, limits, network } = this.#options;
    const { enter, ...planned } = await plan(task);
    return { ...planned, enter: [...(await limits.enter()), ...(await network.enter()), ...enter] };
  }

  /** Starts the health checks, if the task has any and they have not begun. */
  #checkHealth(): HealthMonitor | undefined {
    const { task, clock } = this.#options;
    const check = checkOf(task);
    if (!hasHealthCheck(check)) return undefined;
    const probe = probeOf(check, () => this.#planInside(task));
    const checksEarly = followsCompose(task.service);
    const onChange = (): void => this.#watch?.poke();
    this.#health ??= new HealthMonitor({ check, probe, clock, checksEarly, onChange });
    return this.#health;
  }

  /** As with containers, a task with a health check runs only when it is healthy. */
  async #untilHealthy(options: StepOptions): Promise<void> {
    const health = this.#checkHealth();
    if (health === undefined || health.status === "healthy") return;
    const leaves = (status: typeof health.status, signal: AbortSignal): Promise<ProcessState> =>
      this.#untilState((state) => isOver(state) || health.status !== status, { signal });
    let state = await leaves("starting", options.signal);
    if (!isOver(state) && health.status === "unhealthy") {
      const untilChanged = (signal: AbortSignal): Promise<ProcessState> =>
        leaves("unhealthy", signal);
      const start = { ...this.#options, output: health.output, untilChanged };
      state = (await tolerateUnhealthyStart(start, options)) ?? state;
    }
    if (!isOver(state)) {
      if (health.status === "unhealthy") throw await this.#stopUnhealthy(options);
      return;
    }
    await this.#cleanUp();
    if (state.kind !== "ended" || state.exitCode === 0) return;
    throw exitedInStart(await readExit(this.#options, state.exitCode));
  }

  async #stopUnhealthy(options: StepOptions): Promise<ExecutorError> {
    await this.shutdown(options);
    return unhealthy(this.#health?.output ?? "");
  }

  async #kill(signal: AbortSignal): Promise<void> {
    await this.#files.putKilled();
    await this.#signal(signalGroup, constants.signals.SIGKILL);
    const state = await this.#untilState(isOver, {
      signal,
      pollMs: KILLED_POLL_MS,
      timeoutMs: KILL_TIMEOUT_MS,
    });
    if (!isOver(state)) {
      throw new ExecutorError("temporary", "the process did not end after SIGKILL");
    }
  }

  async #signal(send: typeof signalMain, number: number): Promise<void> {
    await send(this.#files, number).catch(
      failAs("stop-failed", "could not send a signal to the process"),
    );
  }

  async #observe(): Promise<ProcessState> {
    const { files, task } = this.#options;
    // A failure, e.g. for lack of file descriptors, says nothing about the process.
    const fail = failAs("temporary", "could not read the state of the process");
    const state = await observeProcess(files).catch(fail);
    const known = (await files.main().catch(fail))?.pid;
    if (known !== undefined) {
      const exitCode = state.kind === "ended" ? state.exitCode : undefined;
      this.#status = { containerId: task.id, pid: known, exitCode };
    }
    return state;
  }

  /**
   * Returns the state of a task that is to be stopped. If its shell has not started yet, prevents
   * it from starting later unnoticed.
   */
  async #launchedOrNever(signal: AbortSignal): Promise<ProcessState> {
    let state = await this.#observe();
    if (!isLaunched(state)) state = await this.#untilLaunched(signal);
    if (state.kind !== "launching") return state;
    return (await this.#files.forbidLaunch()) ? this.#observe() : this.#untilLaunched(signal);
  }

  #untilLaunched(signal: AbortSignal): Promise<ProcessState> {
    return this.#untilState(isLaunched, {
      signal,
      pollMs: KILLED_POLL_MS,
      timeoutMs: LAUNCH_TIMEOUT_MS,
    });
  }

  /**
   * Checks the state until `done` returns true or the time is over. Rejects when `signal` is
   * aborted.
   */
  async #untilState(
    done: (state: ProcessState) => boolean,
    options: {
      readonly signal: AbortSignal;
      /**
       * Poll interval, for changes that cause no file event. Default: only the slow poll of the
       * folder watch.
       */
      readonly pollMs?: number;
      readonly timeoutMs?: number;
    },
  ): Promise<ProcessState> {
    const { clock } = this.#options;
    const { signal, pollMs, timeoutMs } = options;
    const over = new AbortController();
    const cancelTimer =
      timeoutMs === undefined
        ? undefined
        : clock.setTimer(timeoutMs, () => {
            over.abort();
            this.#watch?.poke();
          });
    try {
      for (;;) {
        signal.throwIfAborted();
        const changed = Promise.withResolvers<undefined>();
        const wake = (): void => changed.resolve(undefined);
        const unsubscribe = this.#watch?.subscribe(wake);
        const cancelPoll = pollMs === undefined ? undefined : clock.setTimer(pollMs, wake);
        const isLast = over.signal.aborted;
        try {
          const state = await this.#observe();
          if (done(state) || isLast) return state;
          await orAborted(changed.promise, signal);
        } finally {
          unsubscribe?.();
          cancelPoll?.();
        }
      }
    } finally {
      cancelTimer?.();
    }
  }

  /** Starts to copy the process's output into the log. */
  #follow(): void {
    if (this.#watch !== undefined || this.#released) return;
    const { files, clock, logger } = this.#options;
    const collect = (): Promise<boolean> => this.#collector.collect();
    this.#watch = watchFolder(files, clock, logger);
    this.#output = new OutputWatch({ directory: files.output, clock, collect });
  }

  /**
   * Releases the task's resources. Call it after the task has ended, and before its end is
   * reported: managers may then assign its addresses again.
   */
  async #cleanUp(): Promise<void> {
    if (this.#outputEnded) return;
    this.#health?.close();
    await killExecs(this.#files);
    await this.#options.limits.remove();
    await this.#options.network.remove();
    await this.#options.mounts.remove();
    await this.#options.bundles?.release();
    await this.#options.ownUser?.release();
    await this.#collector.collect({ final: true }).catch(() => undefined);
    this.#outputEnded = true;
    this.#output?.close();
    this.#watch?.close();
    this.#watch = undefined;
    this.#collector.poke();
  }

  #assertUsable(): void {
    if (this.#removed) throw new ExecutorError("removed", "the task was removed");
  }
}
