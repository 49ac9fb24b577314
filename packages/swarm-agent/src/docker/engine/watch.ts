import { Backoff, forwardAbort, runPeriodically, sleep } from "@waggle/swarm-state/internal";
import { at, textAt } from "../../base/json.ts";
import { textOf } from "../../errors.ts";
import type { AgentLogger } from "../../events.ts";
import { NODE_LABEL, TASK_LABEL } from "../labels.ts";
import {
  ENGINE_SILENCE_MS,
  FIRST_CONTACT_MS,
  LIST_INTERVAL_MS,
  RECONNECT_MS_MAX,
  RECONNECT_MS_MIN,
} from "../limits.ts";
import type { EngineContext } from "./client.ts";
import { jsonLines } from "./connection.ts";
import { listContainers } from "./containers.ts";
import { EngineError, ignoreOutage } from "./errors.ts";
import { type EngineInfo, readEngineInfo } from "./info.ts";
import { watchInfo } from "./info-watch.ts";

/** Interval at which the Engine gets a ping. */
export const PING_INTERVAL_MS = 2_000;
/**
 * Delay after a container starts before checking that its task has not finished. The outcome of
 * `docker restart` is known by then.
 */
export const STARTED_CHECK_MS = 1_000;

const SILENT: string =
  "the Docker Engine has not answered" + ` for ${ENGINE_SILENCE_MS / 1000} s: restart it`;

interface LivenessOptions extends EngineWatchOptions {
  readonly signal: AbortSignal;
  readonly onChange: (isSilent: boolean) => void;
}

/**
 * Detects a hung Engine, whose connections stay open, and makes calls fail immediately, as if it
 * were down. A response to any call counts as liveness, so a busy Engine is not affected.
 */
async function watchLiveness(options: LivenessOptions): Promise<void> {
  const { engine, signal, onChange } = options;
  let answers = engine.answers();
  // Counted in intervals, so that time in which this process was frozen does not count.
  let silentMs = 0;
  let isSilent = false;
  let ping: Promise<void> | undefined;
  const updateLiveness = (): void => {
    if (engine.answers() !== answers) silentMs = 0;
    answers = engine.answers();
    const wasSilent = isSilent;
    isSilent = silentMs >= ENGINE_SILENCE_MS;
    // Calls to an Engine that refuses connections fail anyway, and it may be back at any moment.
    engine.failCalls(isSilent && ping !== undefined ? new EngineError(0, SILENT) : undefined);
    if (isSilent !== wasSilent && !signal.aborted) onChange(isSilent);
  };
  await runPeriodically(options, "ping the Docker Engine", PING_INTERVAL_MS, () => {
    silentMs += PING_INTERVAL_MS;
    updateLiveness();
    ping ??= engine.ping(signal).then(() => {
      ping = undefined;
      if (!signal.aborted) updateLiveness();
    });
  }).ended;
  engine.failCalls(undefined);
}

/** A possible change of a container. Inspect the container to learn its state. */
export type ContainerChange =
  | { readonly type: "changed" }
  /** It received a signal. */
  | { readonly type: "signalled" }
  | { readonly type: "died"; readonly exitCode: number };

export interface EngineWatchOptions extends EngineContext {
  readonly logger: AgentLogger;
  readonly nodeId: string;
}

interface EngineListeners {
  /** Called when `info` or `problem` changes. */
  readonly onChange: () => void;
  /** Called soon after a task's container was started, and repeatedly while it runs. */
  readonly onRunning: (taskId: string) => void;
}

const EVENTS = [
  "start",
  "kill",
  "die",
  "oom",
  "health_status",
  "pause",
  "unpause",
  "destroy",
  "remove",
];

/**
 * One stream of events for all containers of a node. Open while the executor is open or a container
 * is followed.
 */
export class EngineWatch {
  readonly #options: EngineWatchOptions;
  readonly #followers = new Map<string, Set<(change: ContainerChange) => void>>();
  #listeners: EngineListeners | undefined;
  #running: AbortController | undefined;
  #contacted = new AbortController();
  #info: EngineInfo | undefined;
  /** The first error since the Engine last sent its properties. */
  #failure: string | undefined;
  #isSilent = false;
  #interruptions = 0;
  #disconnects = 0;
  /** The number of networks of each task's container in the last list. */
  #networkCounts = new Map<string | undefined, number>();

  constructor(options: EngineWatchOptions) {
    this.#options = options;
  }

  /** `undefined` while the Engine does not respond. */
  info(): EngineInfo | undefined {
    return this.#isSilent ? undefined : this.#info;
  }

  /**
   * Why the Engine does not respond, and what to do. `undefined` while it does, or was not asked
   * yet.
   */
  problem(): string | undefined {
    return this.#failure ?? (this.#isSilent ? SILENT : undefined);
  }

  /**
   * How often the Engine has stopped together with its containers, which happens without
   * live-restore.
   */
  interruptions(): number {
    return this.#interruptions;
  }

  /**
   * How often a connection to the Engine has ended. The number changes with each restart of the
   * Engine.
   */
  disconnects(): number {
    return this.#disconnects;
  }

  /** Calls `listener` when a task's container may have changed. Returns an unsubscribe function. */
  follow(taskId: string, listener: (change: ContainerChange) => void): () => void {
    const listeners = this.#followers.getOrInsert(taskId, new Set()).add(listener);
    this.#runOrStop();
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0 && this.#followers.get(taskId) === listeners) {
        this.#followers.delete(taskId);
      }
      this.#runOrStop();
    };
  }

  /** Resolves when `info` is available or the Engine is known to be down. */
  async open(listeners: EngineListeners): Promise<void> {
    this.#listeners = listeners;
    this.#runOrStop();
    await sleep(this.#options.clock, FIRST_CONTACT_MS, this.#contacted.signal);
  }

  close(): void {
    this.#listeners = undefined;
    this.#runOrStop();
  }

  #runOrStop(): void {
    const isWanted = this.#listeners !== undefined || this.#followers.size > 0;
    if (isWanted && this.#running === undefined) {
      this.#running = new AbortController();
      const { signal } = this.#running;
      void this.#run(signal);
      void watchLiveness({
        ...this.#options,
        signal,
        onChange: (isSilent) => this.#updateState(() => (this.#isSilent = isSilent)),
      });
    } else if (!isWanted) {
      this.#running?.abort();
      this.#running = undefined;
      this.#contacted = new AbortController();
      this.#info = undefined;
      this.#failure = undefined;
      this.#isSilent = false;
    }
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { engine } = this.#options;
    const backoff = new Backoff(RECONNECT_MS_MIN, RECONNECT_MS_MAX);
    while (!signal.aborted) {
      engine.reset();
      const answer = await readEngineInfo(engine, signal).catch(textOf);
      if (this.#running?.signal !== signal) return;
      const info = typeof answer === "string" ? undefined : answer;
      this.#updateState(() => {
        this.#info = info;
        this.#failure = typeof answer === "string" ? (this.#failure ?? answer) : undefined;
        if (info !== undefined) this.#isSilent = false;
      });
      this.#contacted.abort();
      if (info !== undefined && (await this.#readEvents(signal))) backoff.reset();
      await sleep(this.#options.clock, backoff.next(), signal);
    }
  }

  /** Runs `change`, and notifies the listeners of its effects. */
  #updateState(change: () => unknown): void {
    const known = (): string => JSON.stringify([this.info(), this.problem()]);
    const before = known();
    const wasUnreachable = this.info() === undefined;
    change();
    if (known() === before) return;
    const [info, error] = [this.info(), this.problem()];
    if (info === undefined) {
      this.#options.logger.warn("the Docker Engine is not available", { error });
      this.#notifyAll();
    } else if (wasUnreachable) this.#logEngine(info);
    this.#listeners?.onChange();
  }

  #logEngine({ description, hasLiveRestore }: EngineInfo): void {
    const { logger } = this.#options;
    logger.info("connected to the Docker Engine", { version: description.version });
    if (hasLiveRestore) return;
    logger.warn(
      'a restart of the Docker Engine will stop all tasks: set "live-restore": true in its daemon.json',
    );
  }

  /**
   * Reads events until the stream ends; the containers may still run then. Resolves with whether
   * the stream was opened.
   */
  async #readEvents(signal: AbortSignal): Promise<boolean> {
    const { engine, nodeId, clock, logger } = this.#options;
    const ended = new AbortController();
    const release = forwardAbort(signal, ended);
    let isOpen = false;
    try {
      const filters = { type: ["container"], label: [`${NODE_LABEL}=${nodeId}`], event: EVENTS };
      const events = await engine.stream("GET", "/events", {
        query: { filters },
        signal: ended.signal,
      });
      isOpen = true;
      // The stream contains only new events. Inspect the containers for earlier changes.
      this.#notifyAll();
      const context = { clock, logger, signal: ended.signal };
      const immediate = this.#listeners !== undefined;
      runPeriodically({ ...context, immediate }, "list the containers", LIST_INTERVAL_MS, () =>
        this.#list(ended.signal).catch(ignoreOutage),
      );
      watchInfo({ ...context, engine }, (info) => this.#updateState(() => (this.#info = info)));
      for await (const event of jsonLines(events)) this.#handleEvent(event);
    } catch (error) {
      if (!signal.aborted) {
        logger.info("the event stream of the Docker Engine ended", { error: textOf(error) });
      }
    } finally {
      release();
      ended.abort();
      // The stream ends only when the Engine stops. Requests need not have failed: a restarted
      // Engine may respond already.
      if (isOpen) this.#disconnects += 1;
      if (isOpen && this.#info?.hasLiveRestore === false) this.#interruptions += 1;
    }
    return isOpen;
  }

  /** Reports all containers that are not simply running, in case an event was lost. */
  async #list(signal: AbortSignal): Promise<void> {
    const { engine, nodeId } = this.#options;
    const containers = await listContainers(
      engine,
      { label: [`${NODE_LABEL}=${nodeId}`] },
      { signal },
    );
    const byTask = new Map(containers.map((each) => [each.labels.get(TASK_LABEL), each]));
    for (const taskId of this.#followers.keys()) {
      const container = byTask.get(taskId);
      // The events of networks do not say whose container was disconnected.
      const isQuiet =
        container?.status === "running" &&
        !container.isChecked &&
        container.networks.length === this.#networkCounts.get(taskId);
      if (!isQuiet) this.#notify(taskId, { type: "changed" });
    }
    this.#networkCounts = new Map([...byTask].map(([id, { networks }]) => [id, networks.length]));
    for (const [taskId = "", { status }] of byTask) {
      if (status === "running" || status === "paused") this.#listeners?.onRunning(taskId);
    }
  }

  #handleEvent(event: unknown): void {
    const attributes = at(event, "Actor", "Attributes");
    const taskId = textAt(attributes, TASK_LABEL);
    const action = textAt(event, "Action");
    const exitCode = textAt(attributes, "exitCode");
    if (action === "start") {
      this.#options.clock.setTimer(STARTED_CHECK_MS, () => this.#listeners?.onRunning(taskId));
    }
    if (action === "die" && exitCode !== "") {
      this.#notify(taskId, { type: "died", exitCode: Number(exitCode) });
    } else this.#notify(taskId, { type: action === "kill" ? "signalled" : "changed" });
  }

  #notifyAll(): void {
    for (const taskId of this.#followers.keys()) this.#notify(taskId, { type: "changed" });
  }

  #notify(taskId: string, change: ContainerChange): void {
    for (const listener of this.#followers.get(taskId) ?? []) listener(change);
  }
}
