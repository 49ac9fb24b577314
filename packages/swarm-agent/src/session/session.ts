import { decodeDispatcherMessage, encodeAgentMessage } from "@waggle/swarm-state";
import type {
  AgentMessage,
  DispatcherMessage,
  ManagerPeer,
  NodeDescription,
  SessionAccepted,
} from "@waggle/swarm-state";
import { onAbort, orAborted, withDeadline } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { AgentError, textOf } from "../errors.ts";

/** Messages of an open session. */
export type SessionMessage = Exclude<DispatcherMessage, { readonly type: "accepted" | "refused" }>;

export type SessionOutcome =
  | {
      readonly kind: "lost";
      readonly opened: boolean;
      readonly reason: string;
      /** The time after which a busy manager has asked the agent to return. */
      readonly retryAfterMs?: number | undefined;
    }
  | { readonly kind: "refused"; readonly fatal: boolean; readonly reason: string };

export interface SessionOptions {
  readonly manager: ManagerPeer;
  readonly nodeId: string;
  readonly description: NodeDescription;
  readonly networkDigest: string | undefined;
  readonly dial: DialManager;
  readonly dialTimeoutMs: number;
  /** Time for the reply to `hello`. */
  readonly helloTimeoutMs: number;
  /** Returns the longest time between two heartbeats of the agent. */
  readonly heartbeatGapMs: () => number;
  readonly clock: AgentClock;
  readonly onOpened: (session: Session, accepted: SessionAccepted) => void;
  readonly onMessage: (session: Session, message: SessionMessage) => void;
  /** Ends the session immediately. */
  readonly signal: AbortSignal;
}

/** Connects and runs one session until it ends. Never rejects. */
export async function runSession(options: SessionOptions): Promise<SessionOutcome> {
  try {
    const { clock, dialTimeoutMs, signal } = options;
    const dialled = withDeadline(clock, dialTimeoutMs, (own) => dialWithin(options, own), signal);
    return await new Session(options, await dialled).run();
  } catch (error) {
    const reason = `${options.manager.address}: ${textOf(error)}`;
    return { kind: "lost", opened: false, reason, retryAfterMs: retryAfterMsOf(error) };
  }
}

function retryAfterMsOf(error: unknown): number | undefined {
  const value = error instanceof Error && "retryAfterMs" in error ? error.retryAfterMs : undefined;
  return typeof value === "number" && value >= 0 ? value : undefined;
}

// Connects to the manager until `signal` is aborted, even if `dial` ignores it. A connection that
// opens too late is closed.
async function dialWithin(
  { dial, manager, signal: ended }: SessionOptions,
  signal: AbortSignal,
): Promise<SessionConnection> {
  signal.throwIfAborted();
  const dialled = dial(manager, { signal });
  try {
    return await orAborted(dialled, signal);
  } catch (error) {
    dialled.then((late) => late.destroy()).catch(() => undefined);
    throw signal.aborted && !ended.aborted ? new Error("connecting took too long") : error;
  }
}

/** A session on an open connection. */
export class Session {
  readonly #options: SessionOptions;
  readonly #connection: SessionConnection;
  #opened = false;
  #outcome: SessionOutcome | undefined;
  #sending: Promise<void> = Promise.resolve();
  #cancelHelloTimer: (() => void) | undefined;
  /** Only if the manager wants heartbeats. */
  #cancelHeartbeatTimer: (() => void) | undefined;

  constructor(options: SessionOptions, connection: SessionConnection) {
    this.#options = options;
    this.#connection = connection;
  }

  async run(): Promise<SessionOutcome> {
    const { clock, signal, nodeId, description, networkDigest, helloTimeoutMs } = this.#options;
    const release = onAbort(signal, () => this.abandon("the agent ended the session"));
    this.#cancelHelloTimer = clock.setTimer(helloTimeoutMs, () =>
      this.abandon("no reply to hello"),
    );
    this.send({
      type: "hello",
      nodeId,
      description,
      networkDigest,
      offersHeartbeats: true,
      readsMemberStates: true,
      readsShortMembers: true,
    });
    try {
      for await (const frame of this.#connection.frames) {
        if (this.#outcome !== undefined) break;
        this.#handleMessage(decodeDispatcherMessage(frame));
      }
      return this.#outcome ?? this.#lost("the connection was closed");
    } catch (error) {
      return this.#outcome ?? this.#lost(textOf(error));
    } finally {
      this.#cancelHelloTimer();
      this.#cancelHeartbeatTimer?.();
      release();
      this.#connection.destroy();
    }
  }

  /** Queues a message. If sending fails, the session ends. */
  send(message: AgentMessage): void {
    this.#sending = this.#sending
      .then(() => this.#connection.send(encodeAgentMessage(message)))
      .catch((error: unknown) => this.abandon(textOf(error)));
  }

  /** Ends the session immediately. `reason` is reported. */
  abandon(reason: string): void {
    this.#outcome ??= this.#lost(reason);
    this.#connection.destroy();
  }

  /** Sends queued messages, then ends the session. */
  async close(): Promise<void> {
    this.#outcome ??= this.#lost("closed");
    await this.#sending;
    await this.#connection.close().catch(() => undefined);
  }

  #handleMessage(message: DispatcherMessage): void {
    switch (message.type) {
      case "accepted":
        if (this.#opened) throw protocolError("accepted twice");
        this.#opened = true;
        this.#cancelHelloTimer?.();
        if (message.wantsHeartbeats === true) this.#scheduleHeartbeat();
        this.#options.onOpened(this, message);
        return;
      case "refused":
        this.#outcome ??= { kind: "refused", fatal: message.fatal, reason: message.reason };
        this.#connection.destroy();
        return;
      default:
        if (!this.#opened) throw protocolError(`${message.type} before accepted`);
        if (message.type === "status-acknowledged" && message.heartbeat === true) {
          this.#sendHeartbeat();
        }
        this.#options.onMessage(this, message);
    }
  }

  #sendHeartbeat(): void {
    if (this.#cancelHeartbeatTimer === undefined || this.#outcome !== undefined) return;
    this.send({ type: "status", sequence: 0, statuses: [], heartbeat: true });
    this.#scheduleHeartbeat();
  }

  #scheduleHeartbeat(): void {
    const { clock, heartbeatGapMs } = this.#options;
    this.#cancelHeartbeatTimer?.();
    this.#cancelHeartbeatTimer = clock.setTimer(heartbeatGapMs(), () => this.#sendHeartbeat());
  }

  #lost(reason: string): SessionOutcome {
    return { kind: "lost", opened: this.#opened, reason };
  }
}

function protocolError(what: string): AgentError {
  return new AgentError("session-protocol", `the manager violated the session protocol: ${what}`);
}

/**
 * An ordered, reliable stream of frames to a manager. A `Connection` of `@waggle/transport`
 * implements it.
 */
export interface SessionConnection {
  /**
   * Queues a frame. Resolves when it was passed to the network, rejects if the connection is
   * closed.
   */
  send(frame: Uint8Array): Promise<void>;
  /** Received frames. Ends when the connection closes, throws when it fails. */
  readonly frames: AsyncIterable<Uint8Array>;
  /** Sends queued frames, then closes. */
  close(): Promise<void>;
  /** Closes the connection immediately. */
  destroy(): void;
}

/**
 * Opens a connection to a manager. Must reject if that fails or `signal` is aborted. If the error
 * has `retryAfterMs`, the agent waits at least that long, up to 8 s.
 */
export type DialManager = (
  manager: ManagerPeer,
  options: { readonly signal: AbortSignal },
) => Promise<SessionConnection>;
