import type { ContainerStatus, PortConfig, TaskAccess } from "@waggle/swarm-state";
import { mayComplete, orAborted } from "@waggle/swarm-state/internal";
import { logFailure } from "../../base/log-failure.ts";
import { taskNameOf } from "../../base/templates.ts";
import {
  ExecutorError,
  exitedInStart,
  failAs,
  interrupted,
  NOT_STARTED,
  textOf,
  unhealthy,
} from "../../errors.ts";
import type {
  Controller,
  LogLine,
  LogOptions,
  StepOptions,
  TaskExit,
  UsageReading,
} from "../../executor.ts";
import { pruneIfWanted } from "../conditions.ts";
import { unnamedVolumesOf } from "../data/kept-volumes.ts";
import type { Container } from "../engine/container.ts";
import {
  inspectContainer,
  killContainer,
  readContainerUsage,
  removeContainer,
  startContainer,
  stopContainer,
} from "../engine/containers.ts";
import {
  EngineError,
  isDiskFull,
  isEngineUnreachable,
  isPruned,
  toStepError,
} from "../engine/errors.ts";
import type { PortSource } from "../../ports/task-port.ts";
import { TASK_LABEL } from "../labels.ts";
import { openLogFiles } from "../logs/log-files.ts";
import { readContainerLog, readPrevious } from "../logs/read-log.ts";
import { provideSubpaths, releaseSubpaths } from "../subpaths/subpaths.ts";
import {
  announceStart,
  configureNetworks,
  leaveBalancing,
  networkNamesOf,
} from "./container-networks.ts";
import { ContainerProcess } from "./container-process.ts";
import { ContainerWatch } from "./container-watch.ts";
import { graceSecondsOf } from "./create-body.ts";
import { assertOwn } from "./create-container.ts";
import { previousNameOf } from "./ended-containers.ts";
import { disconnected, exitOf, containerRemovedError, socketLost } from "./exit.ts";
import { waitForHealthCheck } from "./initial-health-check.ts";
import { publishedPorts } from "./host-config.ts";
import { lacksResolverFile, createWithResolverFiles } from "./resolver-files.ts";
import { planContainer, type PrepareContext, writeFiles } from "./prepare.ts";

/** Runs one task as a container. Everything that a later agent needs is stored in the Engine. */
export class ContainerController implements Controller {
  readonly #preparation: PrepareContext;
  readonly #name: string;
  readonly #process: ContainerProcess;
  #watch: ContainerWatch | undefined;
  /** The last known state. */
  #container: Container | undefined;
  /**
   * The process for which the networks were set up. `docker restart` gives the container another
   * one.
   */
  #connectedPid: number;
  /** The last creation or start; never rejects. The next step waits for it. */
  #change: Promise<void> = Promise.resolve();
  #ports: PortSource | undefined;
  #removed = false;
  /**
   * Whether a stop was attempted. After a failed stop, the container keeps running and may have to
   * be reported as serving again.
   */
  #wasStopping = false;

  constructor(preparation: PrepareContext) {
    this.#preparation = preparation;
    this.#name = taskNameOf(preparation.task);
    this.#process = new ContainerProcess(preparation.deps, preparation.task.status.container);
    this.#connectedPid = this.#process.pid;
    preparation.deps.bundles.hold(preparation.task);
  }

  async prepare(options: StepOptions): Promise<void> {
    this.#assertUsable();
    try {
      await orAborted(this.#change, options.signal);
      const hasImage = (await this.#inspect(options.signal)) !== undefined;
      await this.#create({ ...options, hasImage });
      if (this.#preparation.task.keptVolumes !== undefined) {
        this.#reportVolumes(await this.#inspect(options.signal), options);
      }
    } catch (error) {
      options.signal.throwIfAborted();
      if (isDiskFull(error)) await pruneIfWanted(this.#preparation.deps);
      throw toStepError(error, "start-failed", "");
    }
  }

  async start(options: StepOptions): Promise<void> {
    this.#assertUsable();
    try {
      await orAborted(this.#change, options.signal);
      await this.#start(options).catch(async (error: unknown) => {
        if (!isPruned(error)) throw error;
        // The container may have the id of a network that is gone.
        await removeContainer(this.#preparation.deps.engine, this.#name);
        await this.#start(options);
      });
    } catch (error) {
      // The status of the task shows the exit code that the Engine gave the container.
      if (!isEngineUnreachable(error)) await this.#inspect(options.signal).catch(() => undefined);
      options.signal.throwIfAborted();
      throw toStepError(error, "start-failed", NOT_STARTED, "not-started");
    }
    await announceStart(this.#preparation, options.signal);
    const watched = { latest: () => this.#container, until: this.#until.bind(this) };
    const container = await waitForHealthCheck(this.#preparation, watched, options);
    if (container.isRunning && container.health === "unhealthy") {
      throw await this.#stopUnhealthy(container, options);
    }
    if (container.isRunning) await this.#configureNetworks(container, options);
    // Without a health check, or with exit code 0, the task did start. `wait` reports its end.
    if (container.isRunning || container.health === "none" || container.exitCode === 0) return;
    throw exitedInStart(exitOf(container));
  }

  async wait(options: StepOptions): Promise<TaskExit> {
    this.#assertUsable();
    const { task, deps } = this.#preparation;
    const watched = { task, container: () => this.#container, signal: options.signal };
    const exit = await deps.sockets.whileWorking(watched, (signal) =>
      this.#untilEnded({ ...options, signal }),
    );
    if (exit !== undefined) return exit;
    await this.shutdown(options);
    throw socketLost();
  }

  async shutdown({
    signal,
    onServing,
    stopCause,
  }: Parameters<Controller["shutdown"]>[0]): Promise<void> {
    onServing?.(false);
    this.#wasStopping = true;
    const { task, deps } = this.#preparation;
    const graceSeconds = graceSecondsOf(task.spec.container);
    await orAborted(this.#change, signal);
    try {
      const container = await this.#inspect(signal);
      if (container?.isRunning === true) {
        await leaveBalancing({ ...this.#preparation, task: { ...task, stopCause } }, signal);
        await deps.pauses.whileStopping(container.id, () =>
          stopContainer(deps.engine, this.#name, { signal, graceSeconds }),
        );
        await this.#inspect(signal);
      }
    } catch (error) {
      signal.throwIfAborted();
      const isStopped =
        isEngineUnreachable(error) && (await this.#stopProcess(graceSeconds, signal));
      if (!isStopped) throw toStepError(error, "stop-failed", "stopping container failed: ");
    }
    await this.#removeFiles();
  }

  async terminate(): Promise<void> {
    await this.#change;
    try {
      await killContainer(this.#preparation.deps.engine, this.#name);
    } catch (error) {
      const { signal } = new AbortController();
      const isKilled = isEngineUnreachable(error) && (await this.#process.kill(signal));
      if (!isKilled) throw toStepError(error, "stop-failed", "killing container failed: ");
    }
    await this.#removeFiles();
  }

  async remove(options?: { readonly keepsVolumes?: boolean | undefined }): Promise<void> {
    if (this.#removed) return;
    const { task, deps } = this.#preparation;
    await this.#change;
    try {
      const container = await inspectContainer(deps.engine, this.#name);
      if (container?.labels.get(TASK_LABEL) === task.id) {
        await removeContainer(deps.engine, this.#name, options);
      }
      await removeContainer(deps.engine, previousNameOf(task), options);
      // A user or an earlier agent may have removed the container.
      await deps.engineNetworks.release(task.id, container?.networks ?? networkNamesOf(task));
    } catch (error) {
      throw toStepError(error, "stop-failed", "removing container failed: ");
    }
    await releaseSubpaths(task.id);
    await deps.files.remove(task.id);
    await deps.bundles.release(task.id);
    this.#removed = true;
    await this.release();
  }

  release(): Promise<void> {
    this.#watch?.close();
    this.#watch = undefined;
    return Promise.resolve();
  }

  status(): ContainerStatus | undefined {
    if (this.#container === undefined) return undefined;
    const { id, status, isRunning, exitCode } = this.#container;
    if (status === "created" && exitCode === 0) return undefined;
    return { containerId: id, pid: this.#process.pid, exitCode: isRunning ? undefined : exitCode };
  }

  ports(): readonly PortConfig[] | undefined {
    const { hostPorts = [] } = this.#preparation.task;
    if (hostPorts.length === 0 || this.#container?.isRunning !== true) return undefined;
    return publishedPorts(hostPorts, this.#container);
  }

  logs(options: LogOptions): AsyncIterable<LogLine> {
    this.#assertUsable();
    const { task, deps } = this.#preparation;
    const names = { name: this.#name, previousName: previousNameOf(task) };
    return readContainerLog({ ...names, engine: deps.engine, watch: this.#openWatch(), options });
  }

  logFiles(options: StepOptions): ReturnType<typeof openLogFiles> {
    const { task, deps } = this.#preparation;
    return openLogFiles(deps.engine, [previousNameOf(task), this.#name], options);
  }

  previousLogs(options: LogOptions): AsyncIterable<LogLine> {
    const { task, deps } = this.#preparation;
    return readPrevious({ previousName: previousNameOf(task), engine: deps.engine, options });
  }

  async access({ signal }: StepOptions): Promise<TaskAccess> {
    const { createContainerAccess } = await import("../access/container-access.ts");
    const { engine, clock, pauses } = this.#preparation.deps;
    const ports = await this.#openPorts();
    return createContainerAccess({ engine, clock, pauses, name: this.#name, signal }, ports);
  }

  async listens(): Promise<boolean> {
    return (await (await this.#openPorts()).listeners()).some(({ isLocal }) => isLocal !== true);
  }

  async usage(options: StepOptions): Promise<UsageReading | undefined> {
    const { engine } = this.#preparation.deps;
    return (await this.#process.usage()) ?? readContainerUsage(engine, this.#name, options);
  }

  /** @throws EngineError, ExecutorError. */
  async #create(options: StepOptions & { readonly hasImage: boolean }): Promise<void> {
    const { deps } = this.#preparation;
    const plan = await planContainer(this.#preparation, options);
    await this.#alter(options.signal, async () => {
      await deps.engineNetworks.hold(plan.task.id, plan.networks);
      await createWithResolverFiles(deps, plan);
    });
  }

  /**
   * Starts the container. `docker system prune` may have removed it while the task was waiting.
   * @throws EngineError, ExecutorError.
   */
  async #start(options: StepOptions): Promise<void> {
    const { task, deps } = this.#preparation;
    const container = await this.#inspect(options.signal);
    if (container === undefined) {
      if (this.#process.pid > 0) throw containerRemovedError();
      await this.#create({ ...options, hasImage: false });
    } else if (container.status !== "created") return;
    // An earlier attempt to start the container failed.
    else if (container.exitCode !== 0) throw new EngineError(400, container.error);
    else if (lacksResolverFile(container, task.id)) {
      await this.#create({ ...options, hasImage: true });
    }
    await writeFiles(this.#preparation, options);
    await provideSubpaths(deps, task);
    await deps.sockets.provide(task);
    await this.#alter(options.signal, () => startContainer(deps.engine, this.#name));
  }

  async #untilEnded(options: StepOptions): Promise<TaskExit> {
    const { task } = this.#preparation;
    const names = networkNamesOf(task);
    const findLostNetwork = ({ networks }: Container): string | undefined =>
      names.find((name) => !networks.includes(name));
    const needsAction = (container: Container): boolean =>
      !container.isRunning ||
      container.health === "unhealthy" ||
      (container.pid > 0 &&
        (container.pid !== this.#connectedPid || findLostNetwork(container) !== undefined));
    const isOver = (container: Container): boolean => {
      this.#reportVolumes(container, options);
      if (needsAction(container)) return true;
      options.onPaused?.(container.status === "paused");
      if (this.#wasStopping) options.onServing?.(true);
      this.#wasStopping = false;
      return false;
    };
    for (;;) {
      const unwatch = this.#process.watchExit(task, () => options.onServing?.(false));
      const whileUnreachable = this.#process.failIfEnded(task);
      const container = await this.#until(isOver, options.signal, whileUnreachable).finally(
        unwatch,
      );
      if (!container.isRunning) {
        await this.#removeFiles();
        if (mayComplete(task.service)) {
          await this.#openWatch().assertNotInterrupted(container, options);
        }
        return exitOf(container);
      }
      if (container.health === "unhealthy") throw await this.#stopUnhealthy(container, options);
      const lost = findLostNetwork(container);
      if (lost !== undefined) {
        await this.shutdown(options);
        throw disconnected(lost);
      }
      await this.#reconnect(container, options.signal);
      options.onServing?.(true);
    }
  }

  #reportVolumes(container: Container | undefined, { onVolumes }: StepOptions): void {
    const { task, deps } = this.#preparation;
    if (container !== undefined && container.volumes.length > 0) {
      onVolumes?.(unnamedVolumesOf(task, deps.node, container));
    }
  }

  /** Stops the container without the Engine. Resolves with whether that has worked. */
  async #stopProcess(graceSeconds: number, signal: AbortSignal): Promise<boolean> {
    const { stopSignal } = this.#container ?? this.#preparation.task.spec.container;
    if ((await this.#process.state()) === "running") {
      await leaveBalancing(this.#preparation, signal);
    }
    return this.#process.stop(stopSignal, graceSeconds * 1000, signal);
  }

  /**
   * Sets up the networks again after a container restart, which creates new devices and a new
   * network namespace.
   */
  async #reconnect(container: Container, signal: AbortSignal): Promise<void> {
    await announceStart(this.#preparation, signal);
    await orAborted(configureNetworks(this.#preparation, container), signal).catch(
      failAs("temporary", "could not set up the network of the restarted container"),
    );
    this.#connectedPid = container.pid;
  }

  /**
   * Runs a request that changes the container. Cancelling the step does not cancel the request,
   * because the Engine would complete it anyway.
   */
  async #alter(signal: AbortSignal, change: () => Promise<void>): Promise<void> {
    const done = change();
    this.#change = done.catch(() => undefined);
    await orAborted(done, signal);
  }

  async #inspect(signal: AbortSignal): Promise<Container | undefined> {
    const { task, deps } = this.#preparation;
    const container = await inspectContainer(deps.engine, this.#name, { signal });
    if (container !== undefined) assertOwn(container, task.id);
    await this.#remember(container);
    return container;
  }

  async #until(
    isWanted: (container: Container) => boolean,
    signal: AbortSignal,
    whileUnreachable: () => Promise<void>,
  ): Promise<Container> {
    const watch = this.#openWatch();
    const isAnswer = (found: Container | undefined): boolean => {
      if (found === undefined || isWanted(found)) return true;
      void this.#remember(found);
      return false;
    };
    const container = await watch.until(isAnswer, signal, whileUnreachable);
    await this.#remember(container);
    if (container === undefined) throw containerRemovedError();
    const cause = watch.interruptionOf(container);
    if (cause !== undefined) throw interrupted(cause);
    if (await watch.wasFoundDead(container, signal)) throw interrupted("the Docker Engine");
    return container;
  }

  async #openPorts(): Promise<PortSource> {
    const { createContainerPorts } = await import("../access/container-ports.ts");
    const { processes } = this.#preparation.deps;
    return (this.#ports ??= createContainerPorts(processes, () => this.#container));
  }

  #openWatch(): ContainerWatch {
    const { task, deps } = this.#preparation;
    this.#watch ??= new ContainerWatch({ ...deps, taskId: task.id, name: this.#name });
    return this.#watch;
  }

  async #remember(container: Container | undefined): Promise<void> {
    if (container === undefined) return;
    this.#container = container;
    await this.#process.recordPid(container);
  }

  async #stopUnhealthy(container: Container, options: StepOptions): Promise<ExecutorError> {
    await this.shutdown(options);
    return unhealthy(container.healthOutput);
  }

  async #configureNetworks(container: Container, options: StepOptions): Promise<void> {
    try {
      await configureNetworks(this.#preparation, container);
      this.#connectedPid = container.pid;
    } catch (error) {
      // If the container has ended meanwhile, `wait` reports that.
      if ((await this.#inspect(options.signal))?.isRunning !== true) return;
      await this.shutdown(options);
      throw new ExecutorError("start-failed", textOf(error), { cause: error });
    }
  }

  /**
   * Deletes the task's secrets and configs. This happens when the task ends, since its removal may
   * be days later.
   */
  async #removeFiles(): Promise<void> {
    const { task, deps } = this.#preparation;
    // The removal of the task tries again, and reports a failure.
    await releaseSubpaths(task.id).catch(() => undefined);
    const action = "delete the secrets and configs of an ended task";
    await deps.files.remove(task.id).catch(logFailure(deps.logger, action, { taskId: task.id }));
  }

  #assertUsable(): void {
    if (this.#removed) throw new ExecutorError("removed", "the task was removed");
  }
}
