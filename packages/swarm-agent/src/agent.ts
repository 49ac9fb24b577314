import {
  type CommandStreams,
  type NodeDataAccess,
  hasEnded,
  type ManagerPeer,
  type NodeCondition,
  type NodeDescription,
  type Task,
  type TaskAccess,
  TaskAccessError,
  type TaskStatus,
  type TaskUsage,
  type VolumeAccess,
} from "@waggle/swarm-state";
import { orTimeout, RESTART_RECORDED, runPeriodically } from "@waggle/swarm-state/internal";
import type { Agent, AgentStopOptions, AttachedClient } from "./agent-interface.ts";
import { ContactPolicy } from "./contact-policy.ts";
import { ExecutorSet } from "./executor-set.ts";
import { IsolationDetector } from "./isolation/isolation-detector.ts";
import { type AgentClock, createSystemClock } from "./clock.ts";
import { Dependencies } from "./dependencies/dependencies.ts";
import type { NetworkUpdate } from "./dependencies/network-tracker.ts";
import { AgentError, textOf } from "./errors.ts";
import { type AgentEvent, type AgentListener, type AgentLogger, silentLogger } from "./events.ts";
import type { LogLine, LogOptions, StepOptions } from "./executor.ts";
import { DISCARD_MS_MAX, TASKS_MAX } from "./limits.ts";
import { AgentLogs } from "./logs/agent-logs.ts";
import { LogRetainer } from "./logs/log-retainer.ts";
import { RetainedLogStore } from "./logs/store.ts";
import { type AgentOptions, validateAgentOptions } from "./options.ts";
import { announceRestart } from "./session/announce-restart.ts";
import { createManagerList, type ManagerList } from "./session/manager-list.ts";
import { SessionLoop } from "./session/session-loop.ts";
import { StatusReporter } from "./session/status-reporter.ts";
import { readBootId } from "./system/processes.ts";
import { nodeRecordFiles } from "./system/record-files.ts";
import { DiskWatch } from "./worker/disk-watch.ts";
import { RecordWriter } from "./worker/record-writer.ts";
import { openTaskStore } from "./worker/task-store.ts";
import { UsageMeter } from "./worker/usage-meter.ts";
import { Worker } from "./worker/worker.ts";

/**
 * Interval at which tasks that are not assigned, and unused networks, are looked for and removed.
 */
export const LEFTOVERS_INTERVAL_MS = 30_000;

/** Creates an agent. Does nothing until `start`. @throws AgentError `options-invalid`. */
export function createAgent(options: AgentOptions): Agent {
  validateAgentOptions(options);
  return new NodeAgent(options);
}

class NodeAgent implements Agent {
  readonly logs: AgentLogs;
  readonly #logRetainer: LogRetainer | undefined;
  readonly #options: AgentOptions;
  readonly #clock: AgentClock;
  readonly #logger: AgentLogger;
  readonly #listeners = new Set<AgentListener>();
  readonly #managers: ManagerList;
  readonly #reporter: StatusReporter;
  readonly #session: SessionLoop;
  readonly #isolation: IsolationDetector;
  readonly #dependencies: Dependencies;
  readonly #policy: ContactPolicy;
  readonly #executors: ExecutorSet;
  readonly #stopped = new AbortController();
  #worker: Worker | undefined;
  #disk: DiskWatch | undefined;
  #meter: UsageMeter | undefined;
  /** The conditions in the last node description. */
  #conditions: readonly NodeCondition[] = [];
  #isRestarting = false;
  #isStarted = false;
  #stopping: Promise<void> | undefined;

  constructor(options: AgentOptions) {
    const clock = options.clock ?? createSystemClock();
    this.#options = options;
    this.#clock = clock;
    this.#logger = options.logger ?? silentLogger;
    const { keptLogsDirectory: folder } = options;
    const store = folder === undefined ? undefined : new RetainedLogStore(folder, clock);
    this.logs = new AgentLogs({ store, clock, held: () => this.#worker?.held() ?? [] });
    this.#logRetainer = store && new LogRetainer(store, clock, this.#logger);
    this.#executors = new ExecutorSet(options.executors, this.#logger);
    this.#managers = createManagerList(options.initialManagers);
    this.#reporter = new StatusReporter(clock);
    this.#dependencies = new Dependencies({
      ...options,
      clock,
      logger: this.#logger,
      isInUse: (networkId) => this.#worker?.usesNetwork(networkId) === true,
      onUpdate: (update) => this.#networksChanged(update),
    });
    this.#isolation = new IsolationDetector({
      directory: options.directory,
      files: options.recordFiles ?? nodeRecordFiles,
      bootId: options.bootId ?? readBootId,
      isSilenceExpected: () => this.#policy.isRemoved,
      clock,
      logger: this.#logger,
      emit: (event) => this.#emit(event),
    });
    this.#policy = new ContactPolicy({
      ...options,
      worker: () => this.#worker,
      dependencies: this.#dependencies,
      reporter: this.#reporter,
      isolation: this.#isolation,
      logger: this.#logger,
      signal: this.#stopped.signal,
    });
    this.#session = new SessionLoop({
      ...options,
      managers: this.#managers,
      reporter: this.#reporter,
      describe: () => this.#describe(),
      clock,
      logger: this.#logger,
      random: options.random ?? Math.random,
      emit: (event) => this.#emit(event),
      onContact: () => this.#isolation.recordContact(),
      createReader: () => this.#dependencies.createReader(),
      onAssignments: (assignments) => this.#worker?.apply(assignments),
    });
  }

  async start(): Promise<void> {
    if (this.#isStarted || this.#isStopping()) {
      throw new AgentError("not-running", "the agent cannot be started again: create a new one");
    }
    this.#isStarted = true;
    const { directory, recordFiles = nodeRecordFiles, executors } = this.#options;
    const clock = this.#clock;
    const store = await openTaskStore(directory, recordFiles);
    const { tasks, damaged } = await store.load();
    const { signal } = this.#stopped;
    await this.#isolation.open(signal);
    await this.#dependencies.open();
    if (this.#isStopping()) return;
    for (const record of damaged) this.#logger.warn("ignored a damaged task record", record);
    const records = new RecordWriter({
      store,
      clock,
      logger: this.#logger,
      onFailure: () => this.#disk?.checkNow(),
    });
    this.#disk = new DiskWatch({
      directory,
      files: recordFiles,
      clock,
      logger: this.#logger,
      onChange: () => this.refreshDescription(),
      onWritable: () => {
        records.retry();
        this.#dependencies.checkSecretsOnDisk();
      },
    });
    this.#disk.watch(signal);
    const context = { clock, logger: this.#logger, signal };
    this.#logRetainer?.watch(signal);
    runPeriodically(context, "clear leftovers", LEFTOVERS_INTERVAL_MS, () =>
      this.#worker?.clearLeftovers(),
    );
    const worker = new Worker({
      executors,
      files: this.#dependencies.files,
      records,
      logKeeper: this.#logRetainer,
      conditions: () => this.#conditions,
      node: () => {
        const { hostname, platform } = this.#options.describe();
        return { hostname, ...platform };
      },
      clock,
      logger: this.#logger,
      emit: (event) => this.#emit(event),
      report: (taskId, status) => this.#reporter.report(taskId, status),
      forget: (taskId) => this.#reporter.forget(taskId),
      tasksMax: this.#options.tasksMax ?? TASKS_MAX,
      whyNotReady: this.#options.whyNotReady,
      admit: this.#options.admit,
    });
    this.#worker = worker;
    worker.restore(tasks, { isRebooted: this.#isolation.interruption === "reboot" });
    this.#meter = new UsageMeter({
      running: () => worker.running(),
      read: (taskId, options) => worker.usage(taskId, options),
      ...context,
    });
    await this.#openExecutors();
    if (this.#isStopping()) return;
    void this.#dependencies.restore("memory");
    this.#session.run().catch((error: unknown) => {
      this.#logger.warn("the session loop failed", { error: textOf(error) });
    });
  }

  async #openExecutors(): Promise<void> {
    const onChange = (): void => {
      this.refreshDescription();
      this.#worker?.clearLeftovers();
    };
    const hasEnded = (taskId: string): boolean => this.#worker?.hasEnded(taskId) === true;
    const keepLog = async (taskId: string): Promise<void> =>
      this.#logRetainer?.retainEarly(
        this.#worker?.held().find((each) => each.task().id === taskId),
      );
    await this.#executors.forEach((executor) => executor.open?.({ onChange, hasEnded, keepLog }));
  }

  #describe(): NodeDescription {
    const own = this.#options.describe();
    const conditions = [...(own.conditions ?? []), ...(this.#disk?.conditions() ?? [])];
    const node = conditions.length === 0 ? own : { ...own, conditions };
    const description = this.#executors.describe(node);
    this.#conditions = description.conditions ?? [];
    return this.#isRestarting ? { ...description, isRestarting: true } : description;
  }

  #isStopping(): boolean {
    return this.#stopping !== undefined;
  }

  stop(options: AgentStopOptions): Promise<void> {
    this.#stopping ??= this.#stop(options);
    return this.#stopping;
  }

  async #stop({ tasks, announcesRestart = false }: AgentStopOptions): Promise<void> {
    const isKnown = this.#worker !== undefined && !this.#policy.isRemoved;
    this.#stopped.abort();
    if (tasks === "leave-running" && announcesRestart && isKnown) {
      this.#isRestarting = true;
      await announceRestart(this, this.#clock, this.#logger);
    }
    // Send `bye` first, so that the managers replace the tasks while they are still stopping.
    await this.#session.stop({ bye: tasks === "stop" });
    if (tasks === "stop" && this.#worker !== undefined) {
      await this.#worker.stopAll();
      await orTimeout(this.#clock, DISCARD_MS_MAX, this.#worker.discardUnknown());
    }
    await this.#worker?.release();
    await this.#dependencies.close({ keepsMemory: tasks === "leave-running" });
    await this.#executors.forEach((executor) => executor.close?.());
  }

  subscribe(listener: AgentListener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  managers(): readonly ManagerPeer[] {
    return this.#managers.current();
  }

  taskStatuses(): readonly { readonly taskId: string; readonly status: TaskStatus }[] {
    return this.#worker?.statuses() ?? [];
  }

  unfinishedTasks(): readonly Task[] {
    return this.#worker?.unfinished() ?? [];
  }

  interruptTask(taskId: string, message: string): void {
    this.#worker?.interrupt(taskId, message);
  }

  tasks(): readonly Task[] {
    return this.#worker?.tasks() ?? [];
  }

  aloneSinceMs(): number | undefined {
    return this.#isolation.aloneSinceMs;
  }

  taskLogs(taskId: string, options: LogOptions): AsyncIterable<LogLine> {
    if (this.#worker === undefined) throw new AgentError("not-running", "the agent is not started");
    return this.logs.read(taskId, options);
  }

  async taskAccess(taskId: string, options: StepOptions): Promise<TaskAccess> {
    if (this.#worker === undefined) throw new AgentError("not-running", "the agent is not started");
    return this.#worker.access(taskId, options);
  }

  attachTask(taskId: string, client: AttachedClient): CommandStreams {
    if (this.#worker === undefined) {
      throw new TaskAccessError("unavailable", "the node is starting");
    }
    return this.#worker.oneOff(taskId).attach(client);
  }

  async taskUsage(taskIds: readonly string[]): Promise<TaskUsage[]> {
    return (await this.#meter?.usageOf(taskIds)) ?? [];
  }

  volumeAccess(options: StepOptions): Promise<VolumeAccess> {
    return this.#executors.firstAccess((executor) => executor.volumes?.(options));
  }

  dataAccess(options: StepOptions): Promise<NodeDataAccess> {
    return this.#executors.firstAccess((executor) => executor.data?.(options));
  }

  refreshDescription(): void {
    this.#session.refreshDescription();
  }

  leaveManager(nodeId: string): void {
    this.#session.leaveManager(nodeId);
  }

  retrySession(): void {
    this.#session.retryNow();
  }

  #networksChanged(update: NetworkUpdate): void {
    try {
      this.#options.onNetworks?.(update);
    } catch (error) {
      this.#logger.warn("the handler of network changes failed", { error: textOf(error) });
    }
  }

  #emit(event: AgentEvent): void {
    if (event.type === "session:refused" && event.reason === RESTART_RECORDED) {
      this.#emit({ type: "restart:recorded" });
      return;
    }
    this.#policy.handle(event);
    if (event.type === "task:removed" || (event.type === "task:status" && hasEnded(event))) {
      this.#dependencies.taskEnded();
    }
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        this.#logger.warn("an event listener failed", { event: event.type, error: textOf(error) });
      }
    }
  }
}
