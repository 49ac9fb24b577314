import {
  type AgentMessage,
  decodeAgentMessage,
  type DispatcherMessage,
  hasEnded,
  type ManagerPeer,
  type NodeDescription,
  type SessionAccepted,
  type SessionHello,
  type Trust,
} from "@waggle/swarm-state";
import { isSameTrust, type TimeSlicer } from "@waggle/swarm-state/internal";
import type { Clock } from "../clock.ts";
import type { Logger } from "../logger.ts";
import type { AssignmentSet } from "./assignment-set.ts";
import { framesOf } from "./frames.ts";
import {
  ACKNOWLEDGEMENT_DELAY_MS_MAX,
  DELAYED_ACKNOWLEDGEMENTS_MAX,
  HELLO_TIMEOUT_MS,
} from "./limits.ts";
import type { PendingReport } from "./status-batcher.ts";
import type { SessionChannel, SessionPeer } from "./session-channel.ts";
import { batchMsOf, HARMLESS_CHANGES_WAIT_MS, type Urgency } from "./urgency.ts";

/**
 * Time to send one message to a slow agent. After it the session is closed; the agent reconnects
 * and gets a complete set.
 */
const SEND_TIMEOUT_MS = 10_000;

/** What a session needs from its dispatcher. */
export interface SessionHooks {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly slicer: TimeSlicer;
  /** Decides on a `hello`: calls `accept`, `refuse` or `drop` of the session. Never rejects. */
  admit(session: Session, hello: SessionHello): Promise<void>;
  /** Forwards statuses; resolves when the queue has capacity for more. */
  report(report: PendingReport): Promise<void>;
  /** The number of open sessions on this manager. */
  sessionCount(): number;
  /** Called for each message of the agent. */
  heard(session: Session): void;
  trustOf(session: Session): Trust | undefined;
  described(session: Session, description: NodeDescription): void;
  /** Called once when the session ends. `bye`: the agent shut down. */
  ended(session: Session, reason: "bye" | "lost"): void;
}

/**
 * The connection of one agent. Only the latest value of each kind of message is kept (managers,
 * acknowledgement, changed tasks), not a queue, so a slow agent does not use more memory.
 */
export class Session {
  readonly channel: SessionChannel;
  /** `undefined` if the connection has no certificate. */
  readonly peer: SessionPeer | undefined;
  readonly #hooks: SessionHooks;
  readonly #cancelHelloTimer: () => void;
  #nodeId = "";
  #sessionId = "";
  #description: NodeDescription | undefined;
  #assignments: AssignmentSet | undefined;
  #opening: DispatcherMessage | undefined;
  #acknowledged = 0;
  #acknowledgedSent = 0;
  #cancelAcknowledgementTimer: (() => void) | undefined;
  #isHeartbeatDue = false;
  #managers: readonly ManagerPeer[] | undefined;
  #trustSent: Trust | undefined;
  #isTrustDue = true;
  #refusal: DispatcherMessage | undefined;
  #refusalSent = false;
  /** When assignments were last sent. */
  #assignmentsSentMs = -Infinity;
  /** Since when only harmless changes have been waiting. */
  #harmlessSinceMs: number | undefined;
  #batchTimer: { readonly dueMs: number; readonly cancel: () => void } | undefined;
  #state: "new" | "admitting" | "open" | "ended" = "new";
  #isLost = false;
  #sending = false;

  constructor(channel: SessionChannel, hooks: SessionHooks, peer?: SessionPeer) {
    this.peer = peer;
    this.channel = channel;
    this.#hooks = hooks;
    this.#cancelHelloTimer = hooks.clock.setTimer(HELLO_TIMEOUT_MS, () => this.drop());
  }

  get nodeId(): string {
    return this.#nodeId;
  }

  get sessionId(): string {
    return this.#sessionId;
  }

  /** The latest description of the node. Undefined before `hello`. */
  get description(): NodeDescription | undefined {
    return this.#description;
  }

  /** Reads messages until the channel ends. Never rejects. */
  async run(): Promise<void> {
    let reason: "bye" | "lost" = "lost";
    try {
      for await (const frame of this.channel.frames) {
        this.#hooks.heard(this);
        await this.#hooks.slicer.pause();
        const message = decodeAgentMessage(frame);
        if (message.type === "bye") {
          reason = "bye";
          break;
        }
        await this.#receive(message);
        if (this.#state === "ended") break;
      }
    } catch (error) {
      if (this.#state !== "ended") {
        this.#hooks.logger.warn({ error, nodeId: this.#nodeId }, "the session of an agent failed");
      }
    }
    this.#end(reason);
    if (reason === "lost" && this.#refusal === undefined) this.channel.destroy();
    else await this.channel.close().catch(() => undefined);
  }

  setManagers(managers: readonly ManagerPeer[]): void {
    this.#managers = managers;
    this.flush();
  }

  heartbeat(): void {
    this.#isHeartbeatDue = true;
    this.flush();
  }

  /** Sends the node's trust if it has changed. */
  checkTrust(): void {
    if (this.#description?.tls === undefined) return;
    this.#isTrustDue = true;
    this.flush();
  }

  /** Sends the reason to the agent, then closes the session. */
  refuse(fatal: boolean, reason: string): void {
    this.#refusal ??= { type: "refused", fatal, reason };
    this.#end("lost");
    this.flush();
  }

  /** Closes the connection immediately; the agent reconnects. */
  drop(): void {
    this.#end("lost");
    this.channel.destroy();
  }

  /** Sends everything that is due. */
  flush(): void {
    if (!this.#sending) void this.#pump();
  }

  async #receive(message: AgentMessage): Promise<void> {
    if (message.type === "hello") {
      await this.#open(message);
      return;
    }
    if (this.#state !== "open") {
      this.drop();
      return;
    }
    if (message.type === "description") {
      this.#description = message.description;
      this.#hooks.described(this, message.description);
    } else if (message.type === "status" && message.heartbeat !== true) {
      const { sequence, statuses } = message;
      await this.#hooks.report({
        statuses: statuses.map((status) => ({ nodeId: this.#nodeId, ...status })),
        // Never delay the acknowledgement of a final task state: an agent that loses contact with
        // its managers abandons a session in which one is unacknowledged.
        written: (isBusy) => this.#acknowledge(sequence, isBusy && !statuses.some(hasEnded)),
        isOutdated: () => this.#isLost,
      });
    }
  }

  async #open(hello: SessionHello): Promise<void> {
    if (this.#state !== "new") {
      this.drop();
      return;
    }
    this.#state = "admitting";
    this.#nodeId = hello.nodeId;
    this.#description = hello.description;
    await this.#hooks.admit(this, hello);
  }

  /** Whether the session still waits for the dispatcher's decision. */
  get admitting(): boolean {
    return this.#state === "admitting";
  }

  /** Opens the session; assignments are sent from now on. */
  accept(accepted: Omit<SessionAccepted, "type">, assignments: AssignmentSet): void {
    this.#state = "open";
    this.#sessionId = accepted.sessionId;
    this.#cancelHelloTimer();
    this.#opening = { type: "accepted", ...accepted };
    this.#assignments = assignments;
    this.flush();
  }

  #acknowledge(sequence: number, mayWait: boolean): void {
    this.#acknowledged = Math.max(this.#acknowledged, sequence);
    const open = this.#acknowledged - this.#acknowledgedSent;
    if (mayWait && open <= DELAYED_ACKNOWLEDGEMENTS_MAX && this.#state === "open") {
      this.#cancelAcknowledgementTimer ??= this.#hooks.clock.setTimer(
        ACKNOWLEDGEMENT_DELAY_MS_MAX,
        () => {
          this.#cancelAcknowledgementTimer = undefined;
          this.flush();
        },
      );
    } else this.flush();
  }

  async #pump(): Promise<void> {
    this.#sending = true;
    try {
      const { slicer } = this.#hooks;
      await slicer.pause();
      while (this.#state === "open" && this.#assignments?.prepare() === true) await slicer.pause();
      for (let message = this.#next(); message !== undefined; message = this.#next()) {
        await slicer.pause();
        for (const frame of framesOf(message)) {
          await this.#send(frame);
          await slicer.pause();
        }
      }
    } catch (error) {
      if (this.#state !== "ended") {
        this.#hooks.logger.warn({ error, nodeId: this.#nodeId }, "could not send to an agent");
      }
      this.drop();
    } finally {
      this.#sending = false;
    }
    if (this.#refusal !== undefined) await this.channel.close().catch(() => undefined);
  }

  #next(): DispatcherMessage | undefined {
    if (this.#state === "ended") return this.#takeRefusal();
    if (this.#state !== "open") return undefined;
    if (this.#opening !== undefined) {
      const opening = this.#opening;
      this.#opening = undefined;
      return opening;
    }
    if (this.#acknowledged > this.#acknowledgedSent || this.#isHeartbeatDue) {
      return this.#takeAcknowledgement();
    }
    if (this.#managers !== undefined) {
      const managers = this.#managers;
      this.#managers = undefined;
      return { type: "managers", managers };
    }
    return this.#nextTrust() ?? this.#nextAssignments();
  }

  /**
   * Builds the next acknowledgement, which doubles as the heartbeat.
   */
  #takeAcknowledgement(): DispatcherMessage {
    const heartbeat = this.#isHeartbeatDue && { heartbeat: true };
    this.#isHeartbeatDue = false;
    this.#acknowledgedSent = this.#acknowledged;
    this.#cancelAcknowledgementTimer?.();
    this.#cancelAcknowledgementTimer = undefined;
    return { type: "status-acknowledged", sequence: this.#acknowledged, ...heartbeat };
  }

  #nextTrust(): DispatcherMessage | undefined {
    // An agent without `tls` has no certificate, and so no use for the trust.
    if (!this.#isTrustDue || this.#description?.tls === undefined) return undefined;
    this.#isTrustDue = false;
    const trust = this.#hooks.trustOf(this);
    if (trust === undefined || isSameTrust(this.#trustSent, trust)) return undefined;
    this.#trustSent = trust;
    return { type: "trust", trust };
  }

  #takeRefusal(): DispatcherMessage | undefined {
    if (this.#refusalSent) return undefined;
    this.#refusalSent = true;
    return this.#refusal;
  }

  /**
   * Returns the next assignments, immediately if the session was idle. Otherwise waits for the end
   * of the batch interval, so that one message carries several changes.
   */
  #nextAssignments(): DispatcherMessage | undefined {
    const assignments = this.#assignments;
    const urgency = assignments?.urgency() ?? "never";
    if (assignments === undefined || urgency === "never") return undefined;
    const dueMs = this.#dueMs(urgency);
    if (dueMs > this.#hooks.clock.now()) {
      this.#flushAt(dueMs);
      return undefined;
    }
    this.#batchTimer?.cancel();
    this.#batchTimer = undefined;
    this.#harmlessSinceMs = undefined;
    const message = assignments.take();
    // The interval starts only when everything was sent: remaining changes follow immediately, as
    // does the first change after a complete set.
    if (message?.mode === "incremental" && assignments.urgency() === "never") {
      this.#assignmentsSentMs = this.#hooks.clock.now();
    }
    return message;
  }

  #dueMs(urgency: Exclude<Urgency, "never">): number {
    if (urgency !== "later") {
      return this.#assignmentsSentMs + batchMsOf(urgency, this.#hooks.sessionCount());
    }
    this.#harmlessSinceMs ??= this.#hooks.clock.now();
    return this.#harmlessSinceMs + HARMLESS_CHANGES_WAIT_MS;
  }

  #flushAt(dueMs: number): void {
    if (this.#batchTimer !== undefined && this.#batchTimer.dueMs <= dueMs) return;
    this.#batchTimer?.cancel();
    const { clock } = this.#hooks;
    const cancel = clock.setTimer(dueMs - clock.now(), () => {
      this.#batchTimer = undefined;
      // The changes are due now, even if the timer was early or the clock was set back.
      this.#assignmentsSentMs = -Infinity;
      this.#harmlessSinceMs = -Infinity;
      this.flush();
    });
    this.#batchTimer = { dueMs, cancel };
  }

  async #send(frame: Uint8Array): Promise<void> {
    const cancel = this.#hooks.clock.setTimer(SEND_TIMEOUT_MS, () => this.drop());
    try {
      await this.channel.send(frame);
    } finally {
      cancel();
    }
  }

  #end(reason: "bye" | "lost"): void {
    if (this.#state === "ended") return;
    const wasOpen = this.#state === "open";
    this.#state = "ended";
    this.#isLost = reason === "lost";
    this.#cancelHelloTimer();
    this.#batchTimer?.cancel();
    this.#cancelAcknowledgementTimer?.();
    this.#assignments?.close();
    this.#hooks.ended(this, wasOpen ? reason : "lost");
  }
}
