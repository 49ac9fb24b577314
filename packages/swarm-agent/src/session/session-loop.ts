import type {
  Assignments,
  ManagerPeer,
  NodeDescription,
  SessionAccepted,
  Trust,
} from "@waggle/swarm-state";
import {
  forwardAbort,
  orTimeout,
  type PeriodicWork,
  runPeriodically,
  sleep,
} from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import { textOf } from "../errors.ts";
import type { AgentEvent, AgentLogger } from "../events.ts";
import { SMALL_SWARM_NODES_MAX } from "../limits.ts";
import { AppliedIndex } from "./applied-index.ts";
import { ReconnectPacer } from "./backoff.ts";
import type { ManagerList } from "./manager-list.ts";
import { runSession, type Session, type SessionMessage, type SessionOutcome } from "./session.ts";
import type { DialManager } from "./session.ts";
import { HeartbeatMonitor } from "./heartbeat-monitor.ts";
import type { StatusReporter } from "./status-reporter.ts";

/** Time to connect, and again for the reply to `hello`. After it the next manager is tried. */
const SESSION_OPEN_TIMEOUT_MS = 5_000;
/**
 * Additional time for both per node of the swarm, in milliseconds: all others may be connecting
 * too, and a new attempt would need another handshake.
 */
const OPEN_TIMEOUT_MS_PER_NODE = 5;

/**
 * Maximum interval between an agent's heartbeats. The agent replies to its manager's heartbeats, so
 * this timer does not fire on an idle node.
 */
const HEARTBEAT_GAP_MS = 6_000;
/**
 * The maximum heartbeat interval in a small swarm, which can afford more heartbeats. Its nodes may
 * then freeze for longer before they count as silent.
 */
const SMALL_SWARM_HEARTBEAT_GAP_MS = 2_600;
/** How often the node's description is checked for changes. */
const DESCRIPTION_REFRESH_MS = 20_000;

export interface SessionLoopOptions {
  readonly nodeId: string;
  readonly dial: DialManager;
  readonly managers: ManagerList;
  readonly reporter: StatusReporter;
  readonly describe: () => NodeDescription;
  readonly clock: AgentClock;
  readonly random: () => number;
  readonly logger: AgentLogger;
  readonly emit: (event: AgentEvent) => void;
  readonly createReader: () => AssignmentReader;
  readonly onAssignments: (assignments: Assignments) => void;
  /** Called with each message that only a manager with a quorum sends. */
  readonly onContact?: () => void;
  /** `AgentOptions` describes this member and the next three. */
  readonly onTrust?: ((trust: Trust, options: { readonly isFirst: boolean }) => void) | undefined;
  readonly swarmSize?: (() => number) | undefined;
  readonly slowdown?: ((managerId: string) => number) | undefined;
  readonly seemsDead?: ((managerId: string) => boolean) | undefined;
}

/** Reads the assignments of one session. */
interface AssignmentReader {
  readonly networkDigest: string | undefined;
  /** Returns what takes effect, if anything. Throws to end the session. */
  read(message: Assignments): Assignments | undefined;
}

/** A session with one manager, from dialling to its end. */
interface Attempt {
  readonly manager: ManagerPeer;
  /** The description in its `hello`, as JSON. */
  readonly describedAs: string;
  readonly reader: AssignmentReader;
  readonly abandon: AbortController;
  readonly outcome: Promise<SessionOutcome>;
}

/** Keeps a session with any of the managers. */
export class SessionLoop {
  readonly #options: SessionLoopOptions;
  readonly #stopped = new AbortController();
  #session: Session | undefined;
  #current: Attempt | undefined;
  /**
   * An attempt with another manager while the current one is silent. It replaces the current one if
   * it is accepted.
   */
  #alternative: Attempt | undefined;
  readonly #heartbeats: HeartbeatMonitor;
  readonly #applied = new AppliedIndex();
  /** Ends the current pause between two attempts. */
  #pause = new AbortController();
  #hasFullAssignments = false;
  #hasTrust = false;
  #describedAs = "";
  #descriptions: PeriodicWork | undefined;
  #running: Promise<void> | undefined;

  constructor(options: SessionLoopOptions) {
    this.#options = options;
    this.#heartbeats = new HeartbeatMonitor({
      ...options,
      swarmSize: () => this.#swarmSize(),
      tryOther: (manager) => void this.#tryAlternative(manager),
    });
  }

  /** Resolves when the loop has ended. */
  run(): Promise<void> {
    this.#running ??= this.#loop();
    return this.#running;
  }

  /** Sends the node's description if it changed. */
  refreshDescription(): void {
    if (this.#session === undefined) return;
    const description = this.#options.describe();
    const text = JSON.stringify(description);
    if (text === this.#describedAs) return;
    this.#describedAs = text;
    this.#session.send({ type: "description", description });
  }

  /** Closes a session with this manager, which is known to be dead, and connects to another one. */
  leaveManager(nodeId: string): void {
    if (this.#current?.manager.nodeId === nodeId) this.#current.abandon.abort();
  }

  /** Ends the pause before the next attempt to connect, because a manager can be reached again. */
  retryNow(): void {
    this.#pause.abort();
  }

  /** Ends the loop. With `bye`, reports the shutdown of the agent first. */
  async stop({ bye }: { readonly bye: boolean }): Promise<void> {
    const session = this.#session;
    if (session !== undefined) {
      this.#options.reporter.flush();
      if (bye) session.send({ type: "bye" });
      // A manager that does not read must not block the agent's shutdown.
      await orTimeout(this.#options.clock, 1_000, session.close());
    }
    this.#stopped.abort();
    await this.#running;
  }

  async #loop(): Promise<void> {
    const { clock, random, managers } = this.#options;
    const { signal } = this.#stopped;
    const pacer = new ReconnectPacer(random);
    const stopped = (): boolean => signal.aborted;
    while (!stopped()) {
      const startedAtMs = monotonicMs(clock);
      const outcome = await this.#attempt();
      const pauseMs = pacer.pauseMsAfter({
        outcome,
        durationMs: monotonicMs(clock) - startedAtMs,
        hasUntriedManagers: managers.hasUntried(),
        swarmSize: this.#swarmSize(),
      });
      if (pauseMs > 0 && !stopped()) await this.#wait(pauseMs);
    }
  }

  #swarmSize(): number {
    return this.#options.swarmSize?.() ?? 0;
  }

  async #wait(pauseMs: number): Promise<void> {
    this.#pause = new AbortController();
    const release = forwardAbort(this.#stopped.signal, this.#pause);
    await sleep(this.#options.clock, pauseMs, this.#pause.signal);
    release();
  }

  /** Runs one session with one manager. `undefined` if there is no manager to connect to. */
  async #attempt(): Promise<SessionOutcome | undefined> {
    const { managers, random, logger } = this.#options;
    try {
      const manager = managers.pick(random);
      return manager === undefined ? undefined : await this.#runOne(manager);
    } catch (error) {
      // An error of a callback must not end the loop.
      logger.warn("could not connect to a manager", { error: textOf(error) });
      return undefined;
    }
  }

  async #runOne(first: ManagerPeer): Promise<SessionOutcome> {
    const { managers, emit } = this.#options;
    let attempt = this.#begin(first);
    this.#current = attempt;
    let outcome = await attempt.outcome;
    while (this.#current !== attempt) {
      attempt = this.#current;
      outcome = await attempt.outcome;
    }
    const { manager } = attempt;
    this.#current = undefined;
    this.#alternative?.abandon.abort();
    this.#endSession();
    managers.failed(manager);
    if (outcome.kind === "refused") {
      emit({ type: "session:refused", manager, fatal: outcome.fatal, reason: outcome.reason });
    } else if (!this.#stopped.signal.aborted) {
      emit({ type: "session:lost", manager, opened: outcome.opened, reason: outcome.reason });
    }
    return outcome;
  }

  #begin(manager: ManagerPeer): Attempt {
    const { nodeId, dial, clock, describe, slowdown } = this.#options;
    const description = describe();
    const reader = this.#options.createReader();
    const abandon = new AbortController();
    const release = forwardAbort(this.#stopped.signal, abandon);
    const helloTimeoutMs =
      SESSION_OPEN_TIMEOUT_MS * (slowdown?.(manager.nodeId) ?? 1) +
      this.#swarmSize() * OPEN_TIMEOUT_MS_PER_NODE;
    const outcome = runSession({
      manager,
      nodeId,
      description,
      networkDigest: reader.networkDigest,
      dial,
      dialTimeoutMs: helloTimeoutMs,
      helloTimeoutMs,
      heartbeatGapMs: () =>
        this.#swarmSize() > SMALL_SWARM_NODES_MAX ? HEARTBEAT_GAP_MS : SMALL_SWARM_HEARTBEAT_GAP_MS,
      clock,
      signal: abandon.signal,
      onOpened: (session, accepted) => this.#opened(attempt, session, accepted),
      onMessage: (session, message) => this.#handleMessage(attempt, session, message),
    }).finally(release);
    const attempt = { manager, describedAs: JSON.stringify(description), reader, abandon, outcome };
    return attempt;
  }

  #opened(attempt: Attempt, session: Session, accepted: SessionAccepted): void {
    const { managers, emit } = this.#options;
    const { manager } = attempt;
    if (!this.#applied.accepts(manager, accepted.index)) {
      session.abandon("the manager's state is older than this node's assignments");
      return;
    }
    const before = this.#current;
    if (before !== undefined && before !== attempt) {
      this.#current = attempt;
      this.#alternative = undefined;
      before.abandon.abort();
      this.#endSession();
      const reason = "the manager sends no heartbeats";
      emit({ type: "session:lost", manager: before.manager, opened: true, reason });
    }
    this.#session = session;
    this.#describedAs = attempt.describedAs;
    managers.succeeded();
    emit({ type: "session:opened", manager, sessionId: accepted.sessionId });
    this.#options.onContact?.();
    this.#updateManagers(accepted.managers);
    this.#descriptions?.stop();
    this.#descriptions = runPeriodically(
      this.#options,
      "describe the node",
      DESCRIPTION_REFRESH_MS,
      () => this.refreshDescription(),
    );
    this.#heartbeats.reset(manager.nodeId);
  }

  async #tryAlternative(manager: ManagerPeer): Promise<void> {
    if (this.#alternative !== undefined) return;
    try {
      const attempt = this.#begin(manager);
      this.#alternative = attempt;
      const outcome = await attempt.outcome;
      if (this.#alternative !== attempt) return;
      this.#alternative = undefined;
      // The silent manager may not know that this node was removed.
      if (outcome.kind === "refused" && outcome.fatal) this.#current?.abandon.abort();
    } catch (error) {
      this.#options.logger.warn("could not connect to a manager", { error: textOf(error) });
    }
  }

  #handleMessage({ manager, reader }: Attempt, session: Session, message: SessionMessage): void {
    switch (message.type) {
      case "assignments":
        // Changes come only from a quorum, and a heartbeat may wait behind many of them.
        this.#options.onContact?.();
        this.#assigned(session, reader.read(message));
        return;
      case "status-acknowledged":
        this.#options.reporter.acknowledged(message.sequence);
        this.#options.onContact?.();
        if (message.heartbeat === true) this.#heartbeats.reset(manager.nodeId);
        return;
      case "trust":
        this.#options.onTrust?.(message.trust, { isFirst: !this.#hasTrust });
        this.#hasTrust = true;
        return;
      case "managers":
        this.#updateManagers(message.managers);
        return;
    }
  }

  #assigned(session: Session, assignments: Assignments | undefined): void {
    if (assignments === undefined) return;
    this.#applied.observe(assignments);
    this.#options.onAssignments(assignments);
    if (this.#hasFullAssignments) return;
    this.#hasFullAssignments = true;
    this.#options.reporter.attach({
      send: (report) => session.send(report),
      stalled: () => session.abandon("status reports are not acknowledged"),
    });
  }

  #updateManagers(managers: readonly ManagerPeer[]): void {
    if (!this.#options.managers.replace(managers)) return;
    this.#options.emit({ type: "managers:changed", managers: this.#options.managers.current() });
  }

  #endSession(): void {
    this.#session = undefined;
    this.#hasFullAssignments = false;
    this.#hasTrust = false;
    this.#heartbeats.stop();
    this.#options.reporter.detach();
    this.#descriptions?.stop();
  }
}
