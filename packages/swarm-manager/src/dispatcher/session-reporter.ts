import { type NodeDescription, STATE_VERSION } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import type { LeaderPort, SessionClosed } from "./leader-port.ts";
import { CLOSE_REPORT_ATTEMPTS_MAX } from "./limits.ts";
import { Retries } from "./retries.ts";

/** An open session, as reported to the leader. */
export interface ReportedSession {
  readonly nodeId: string;
  readonly sessionId: string;
  readonly description: NodeDescription;
}

interface SessionReporterOptions {
  readonly managerId: string;
  readonly leader: Omit<LeaderPort, "reportStatuses">;
  readonly clock: Clock;
  readonly stateVersion?: (() => number) | undefined;
}

interface Entry {
  session: ReportedSession;
  open: boolean;
  /** Settles when no report about this session is pending. */
  reported: Promise<void>;
}

/** Reports this manager's sessions to the current leader, and retries until it succeeds. */
export class SessionReporter {
  readonly #managerId: string;
  readonly #leader: Omit<LeaderPort, "reportStatuses">;
  readonly #retries: Retries;
  readonly #stateVersion: () => number;
  /** By session id. */
  readonly #entries = new Map<string, Entry>();
  #announcement = 0;
  #announcing = 0;

  constructor(options: SessionReporterOptions) {
    this.#stateVersion = options.stateVersion ?? ((): number => STATE_VERSION);
    this.#managerId = options.managerId;
    this.#leader = options.leader;
    this.#retries = new Retries(options.clock);
  }

  /** Reports a new session, or a changed description. */
  opened(session: ReportedSession): void {
    const known = this.#entries.get(session.sessionId);
    const entry = known ?? { session, open: true, reported: Promise.resolve() };
    entry.session = session;
    this.#entries.set(session.sessionId, entry);
    const before = entry.reported;
    entry.reported = before.then(() => this.#reportOpened(entry, session));
  }

  closed(session: ReportedSession, reason: SessionClosed["reason"]): void {
    const entry = this.#entries.get(session.sessionId);
    if (entry === undefined) return;
    entry.open = false;
    this.#entries.delete(session.sessionId);
    void entry.reported.then(() => this.#reportClosed(session, reason));
  }

  /**
   * Reports all open sessions, for a new leader. Resolves when the leader has them, or when a later call replaces this
   * one.
   */
  async announce(): Promise<void> {
    const turn = ++this.#announcement;
    this.#announcing += 1;
    await this.#retryUntilReported(
      () => {
        const open = [...this.#entries.values()];
        return this.#leader.announceSessions({
          managerId: this.#managerId,
          sessions: open.map(({ session: { nodeId, sessionId } }) => ({ nodeId, sessionId })),
          stateVersion: this.#stateVersion(),
        });
      },
      () => turn === this.#announcement,
    );
    this.#announcing -= 1;
  }

  stop(): void {
    this.#retries.stop();
  }

  async #reportOpened(entry: Entry, session: ReportedSession): Promise<void> {
    const { nodeId, sessionId, description } = session;
    const message = {
      managerId: this.#managerId,
      nodeId,
      sessionId,
      description,
      address: description.address,
    };
    await this.#retryUntilReported(
      () => this.#leader.sessionOpened(message),
      () => entry.open && entry.session === session,
    );
  }

  /** If many attempts fail, reports all open sessions instead; the ended one is not among them. */
  async #reportClosed(session: ReportedSession, reason: SessionClosed["reason"]): Promise<void> {
    const { nodeId, sessionId } = session;
    const message = { managerId: this.#managerId, nodeId, sessionId, reason };
    let attempts = 0;
    const isReported = await this.#retryUntilReported(
      () => this.#leader.sessionClosed(message),
      () => ++attempts < CLOSE_REPORT_ATTEMPTS_MAX,
    );
    if (!isReported && this.#announcing === 0) await this.announce();
  }

  /** Returns false if it gave up. Nothing has to be reported of a node that does not exist. */
  #retryUntilReported(send: () => Promise<void>, isStillNeeded: () => boolean): Promise<boolean> {
    return this.#retries.untilSent(send, ["not-found"], isStillNeeded).catch(() => true);
  }
}
