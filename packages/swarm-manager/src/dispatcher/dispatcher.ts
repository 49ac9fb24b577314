import {
  type ChangeEvent,
  type ManagerPeer,
  type Node,
  type NodeDescription,
  type SessionHello,
  STATE_VERSION,
  type SwarmStore,
  type Trust,
} from "@waggle/swarm-state";
import { RESTART_RECORDED, swarmStateVersion, type TimeSlicer } from "@waggle/swarm-state/internal";
import { roundedSwarmSize, trustOf } from "../authority/node-trust.ts";
import { type Clock, createTimeSlicer } from "../clock.ts";
import { deepEqual } from "../internal/deep-equal.ts";
import { silentLogger, type Logger } from "../logger.ts";
import { Admission, isAuthentic, isSameProcess } from "./admission.ts";
import { AssignmentSource } from "./assignments.ts";
import { LateSessionWatch } from "./late-sessions.ts";
import type { LeaderPort } from "./leader-port.ts";
import { DESCRIPTIONS_REPEAT_MS, SESSION_STEPS_PER_TURN_MAX, SESSIONS_MAX } from "./limits.ts";
import type { SessionChannel, SessionPeer } from "./session-channel.ts";
import { SessionReporter } from "./session-reporter.ts";
import { Session, type SessionHooks } from "./session.ts";
import { stagger } from "./stagger.ts";
import { type PendingReport, StatusBatcher } from "./status-batcher.ts";

/** Options of {@link createDispatcher}. */
export interface DispatcherOptions {
  /**
   * Node id of this manager. The leader accepts session reports only from managers that are in the
   * state.
   */
  readonly managerId: string;
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  /**
   * Raft's read barrier. Each new session waits for it, so that its agent never gets outdated
   * assignments.
   */
  readonly barrier: () => Promise<void>;
  readonly leader: LeaderPort;
  /**
   * Returns the managers that agents can connect to. Called at the start, when a manager's node
   * changes, and by {@link Dispatcher.managersChanged}.
   */
  readonly managers: () => readonly ManagerPeer[];
  /** Returns a new session id. */
  readonly newId: () => string;
  readonly clock: Clock;
  /** Default: no logging. */
  readonly logger?: Logger;
  /** Simultaneous connections. Default 20,000. More are closed immediately. */
  readonly sessionsMax?: number;
  /**
   * Returns the state version that this manager announces to the leader. Default: `STATE_VERSION`.
   */
  readonly stateVersion?: () => number;
  /**
   * Checks whether the node's previous process still runs, when a different process opens a session
   * as that node. `claimed` is the description in the new session, and `host` its source. Must not
   * reject. Default: no, the newer session wins.
   */
  readonly hasOtherHolder?:
    | ((node: Node, claimed: NodeDescription, host: string) => Promise<boolean>)
    | undefined;
  /**
   * Returns why a node of the swarm gets no session with its release, if so. The node keeps its
   * tasks, and tries again. Must not throw. Default: every release is accepted.
   */
  readonly checkRelease?: ((hello: SessionHello) => string | undefined) | undefined;
}

/** Serves the agents that are connected to this manager, on the leader and on followers. */
export interface Dispatcher {
  /**
   * Serves one connection until it ends. In a swarm with certificates, the agent must be `peer`.
   */
  accept(channel: SessionChannel, peer?: SessionPeer): void;
  /** Ids of the nodes with an open session on this manager. */
  nodes(): readonly string[];
  /**
   * Reports all open sessions to the leader. Call it after every change of leader. Never rejects;
   * resolves when the leader has the report, or when a later call replaces this one.
   */
  announce(): Promise<void>;
  /**
   * Sends the list of managers to all agents if it changed. Changes of the state are detected
   * without this call.
   */
  managersChanged(): void;
  /**
   * Sends all agents a heartbeat, which shows that this manager follows the Raft log. An agent that
   * gets none for 15 s tries other managers.
   */
  heartbeat(): void;
  /** Closes all sessions, and refuses new ones with this reason until `resume`. */
  shed(reason: string): void;
  resume(): void;
  /** Closes all sessions; the agents connect to other managers. Cannot be started again. */
  stop(): Promise<void>;
}

/** Creates a dispatcher, which starts watching the store immediately. */
export function createDispatcher(options: DispatcherOptions): Dispatcher {
  return new AgentDispatcher(options);
}

class AgentDispatcher implements Dispatcher, SessionHooks {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly slicer: TimeSlicer;
  readonly #options: DispatcherOptions;
  readonly #sessionsMax: number;
  readonly #admission: Admission;
  readonly #assignments: AssignmentSource;
  readonly #batcher: StatusBatcher;
  readonly #reporter: SessionReporter;
  readonly #lateSessions: LateSessionWatch;
  readonly #unsubscribe: () => void;
  /** All connections, including those that have not sent `hello` yet. */
  readonly #sessions = new Map<Session, Promise<void>>();
  /** The open session of each node. */
  readonly #byNode = new Map<string, Session>();
  #managers: readonly ManagerPeer[];
  /** The swarm's state version, as applied on this manager. */
  #stateVersion: number;
  #swarmSize = 0;
  #stopRepeating: (() => void) | undefined;
  #stopped = false;

  constructor(options: DispatcherOptions) {
    const { clock, leader, managerId, stateVersion, logger = silentLogger } = options;
    this.#options = options;
    this.clock = clock;
    this.logger = logger;
    this.slicer = createTimeSlicer(clock, SESSION_STEPS_PER_TURN_MAX);
    this.#sessionsMax = options.sessionsMax ?? SESSIONS_MAX;
    this.#admission = new Admission({ ...options, logger });
    this.#assignments = new AssignmentSource(() => options.store.view());
    this.#batcher = new StatusBatcher(leader, clock, logger);
    this.#reporter = new SessionReporter({ managerId, leader, clock, stateVersion });
    this.#lateSessions = new LateSessionWatch(options);
    this.#managers = options.managers();
    this.#stateVersion = swarmStateVersion(options.store.view());
    this.#unsubscribe = options.store.subscribe((event) => this.#onEvent(event));
  }

  accept(channel: SessionChannel, peer?: SessionPeer): void {
    if (this.#stopped || this.#sessions.size >= this.#sessionsMax) {
      channel.destroy();
      return;
    }
    const session = new Session(channel, this, peer);
    const done = session.run().finally(() => this.#sessions.delete(session));
    this.#sessions.set(session, done);
  }

  nodes(): readonly string[] {
    return [...this.#byNode.keys()];
  }

  announce(): Promise<void> {
    return this.#reporter.announce();
  }

  managersChanged(): void {
    const managers = this.#options.managers();
    if (deepEqual(managers, this.#managers)) return;
    this.#managers = managers;
    for (const session of this.#byNode.values()) session.setManagers(managers);
  }

  heartbeat(): void {
    for (const session of this.#byNode.values()) session.heartbeat();
  }

  shed(reason: string): void {
    this.#admission.shed(reason);
    // Drop the sessions rather than refuse them: agents stagger their reconnects only after a lost
    // session.
    for (const session of [...this.#sessions.keys()]) session.drop();
  }

  resume(): void {
    this.#admission.resume();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#unsubscribe();
    this.#batcher.stop();
    this.#stopRepeating?.();
    const running = [...this.#sessions.values()];
    for (const session of [...this.#sessions.keys()]) session.drop();
    this.slicer.stop();
    await Promise.all(running);
    this.#reporter.stop();
  }

  admit(session: Session, hello: SessionHello): Promise<void> {
    return this.#admission.decide(session, hello, () => this.#open(session, hello));
  }

  #open(session: Session, hello: SessionHello): void {
    const before = this.#byNode.get(hello.nodeId);
    if (before !== undefined) this.#warnOfCopy(before, session);
    const assignments = this.#assignments.open(hello.nodeId, () => session.flush(), hello);
    const { index } = this.#options.store.view();
    const wantsHeartbeats = hello.offersHeartbeats;
    if (wantsHeartbeats === true) this.#lateSessions.add(session);
    session.accept(
      { sessionId: this.#options.newId(), managers: this.#managers, index, wantsHeartbeats },
      assignments,
    );
    this.#byNode.set(hello.nodeId, session);
    this.described(session, hello.description);
    // Open the new session before closing the old one, so that the leader always sees a session of
    // this node.
    before?.drop();
  }

  report(report: PendingReport): Promise<void> {
    return this.#batcher.add(report);
  }

  sessionCount(): number {
    return this.#byNode.size;
  }

  heard(session: Session): void {
    this.#lateSessions.heard(session);
  }

  trustOf({ nodeId, peer }: Session): Trust | undefined {
    return trustOf(this.#options.store.view(), nodeId, { isProven: peer !== undefined });
  }

  described({ nodeId, sessionId }: Session, description: NodeDescription): void {
    this.#reporter.opened({ nodeId, sessionId, description });
  }

  ended(session: Session, reason: "bye" | "lost"): void {
    const { nodeId, sessionId } = session;
    if (this.#byNode.get(nodeId) === session) this.#byNode.delete(nodeId);
    this.#reporter.closed(sessionId, { reason, silentMs: this.#lateSessions.remove(session) });
  }

  #onEvent(event: ChangeEvent): void {
    if (event.restored) this.#onRestored();
    let managersChanged = false;
    let trustChanged = event.restored;
    for (const change of event.changes) {
      const { type, object } = change;
      if (object.kind === "node") {
        const previous = change.type === "update" ? change.previous : undefined;
        if (previous?.kind === "node" && !isSameProcess(previous.description, object.description)) {
          this.#checkHolder(object);
        } else if (previous?.kind === "node") this.#checkDescription(previous, object);
        managersChanged ||= this.#isManager(object);
        if (type === "delete") this.#byNode.get(object.id)?.refuse(true, "node not found");
        // The leader marked the node down. If it is still alive, it opens a new session.
        else if (object.status.state === "down") this.#onDown(object.id);
        else this.#reauthenticate(this.#byNode.get(object.id));
        if (type !== "delete") this.#confirmRestart(object);
        trustChanged ||= roundedSwarmSize(this.#options.store.view()) !== this.#swarmSize;
      } else if (object.kind === "cluster") {
        this.#onStateVersion();
        trustChanged = true;
      }
    }
    this.#assignments.apply(event);
    if (managersChanged) this.managersChanged();
    if (!trustChanged) return;
    this.#swarmSize = roundedSwarmSize(this.#options.store.view());
    for (const session of this.#byNode.values()) this.#reauthenticate(session);
  }

  #confirmRestart({ id, status }: Node): void {
    const session = this.#byNode.get(id);
    if (status.state === "disconnected" && session?.description?.isRestarting === true) {
      session.refuse(false, RESTART_RECORDED);
    }
  }

  /**
   * Closes the session if the state describes a different process for this node, which may be
   * connected to another manager. When the agent reconnects, it is refused if that process still
   * runs. Otherwise its own description is stored again.
   */
  #checkHolder({ id, description }: Node): void {
    const session = this.#byNode.get(id);
    if (session !== undefined && !isSameProcess(session.description, description)) session.drop();
  }

  /**
   * Closes the session if its stored description was overwritten, for example by a delayed message
   * from the agent's previous session. The agent reconnects, and sends its current description.
   */
  #checkDescription({ description: before }: Node, { id, description }: Node): void {
    // A leader with a lower state version leaves out new fields.
    if (this.#stateVersion < STATE_VERSION) return;
    const session = before === description ? undefined : this.#byNode.get(id);
    if (session === undefined || deepEqual(session.description, description)) return;
    if (deepEqual(session.description, before)) session.drop();
  }

  /**
   * Authenticates the session's peer again, which TLS does only once. If its key was replaced
   * since, the agent reconnects with the new one.
   */
  #reauthenticate(session: Session | undefined): void {
    if (session === undefined) return;
    if (isAuthentic(this.#options.store.view(), session)) session.checkTrust();
    else session.drop();
  }

  #warnOfCopy(before: Session, { nodeId, description, channel }: Session): void {
    const from = [before.channel.remote.host, channel.remote.host];
    if (from[0] === from[1]) return;
    this.logger.warn(
      { nodeId, hostname: description?.hostname, from },
      "a node has sessions from two addresses, and the newer one is kept. If it did not move, its key was copied",
    );
  }

  /**
   * Reports the descriptions again if the state version has risen, because leaders with the lower
   * version dropped their unknown fields.
   */
  #onStateVersion(): void {
    const stateVersion = swarmStateVersion(this.#options.store.view());
    if (stateVersion <= this.#stateVersion) return;
    this.#stateVersion = stateVersion;
    this.#stopRepeating?.();
    const repeat = (session: Session): void => {
      const { nodeId, description } = session;
      if (this.#byNode.get(nodeId) !== session || description === undefined) return;
      this.described(session, description);
    };
    const { clock } = this;
    const sessions = [...this.#byNode.values()];
    this.#stopRepeating = stagger(sessions, repeat, { clock, durationMs: DESCRIPTIONS_REPEAT_MS });
  }

  #onDown(nodeId: string): void {
    this.#byNode.get(nodeId)?.drop();
    // The leader treats the sessions of a manager that is down as closed, so report them again.
    if (nodeId === this.#options.managerId) void this.announce();
  }

  /** Whether the node is or was a manager. */
  #isManager(node: Node): boolean {
    return node.manager !== undefined || this.#managers.some(({ nodeId }) => nodeId === node.id);
  }

  #onRestored(): void {
    const view = this.#options.store.view();
    for (const [nodeId, session] of [...this.#byNode]) {
      const node = view.get("node", nodeId);
      if (node === undefined) session.refuse(true, "node not found");
      else this.#checkHolder(node);
    }
    this.managersChanged();
    this.#onStateVersion();
  }
}
