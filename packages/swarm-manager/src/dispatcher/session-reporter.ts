import { type NodeDescription, STATE_VERSION } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import type { LeaderPort, SessionClosed } from "./leader-port.ts";
import { CLOSE_REPORT_ATTEMPTS_MAX } from "./limits.ts";
import { ReportRetrier } from "./report-retrier.ts";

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

type SessionEnd = Pick<SessionClosed, "reason" | "silentMs">;

interface Entry {
  readonly session: ReportedSession;
  /** Settles when no report about this session is pending. */
  readonly reported: Promise<void>;
}

/** Reports this manager's sessions to the current leader, and retries until it succeeds. */
export class SessionReporter {
  readonly #options: SessionReporterOptions;
  readonly #retries: ReportRetrier;
  /** By session id. */
  readonly #entries = new Map<string, Entry>();
  #announcement = 0;
  #announcing = 0;

  constructor(options: SessionReporterOptions) {
    this.#options = options;
    this.#retries = new ReportRetrier(options.clock);
  }

  /** Reports a new session, or a changed description. */
  opened(session: ReportedSession): void {
    const before = this.#entries.get(session.sessionId)?.reported ?? Promise.resolve();
    const reported = before.then(() => this.#reportOpened(session));
    this.#entries.set(session.sessionId, { session, reported });
  }

  /** Reports the end of a session. Does nothing for one that was never opened. */
  closed(sessionId: string, ending: SessionEnd): void {
    const entry = this.#entries.get(sessionId);
    if (entry === undefined) return;
    this.#entries.delete(sessionId);
    void entry.reported.then(() => this.#reportClosed(entry.session, ending));
  }

  /**
   * Reports all open sessions, for a new leader. Resolves when the leader has them, or when a later
   * call replaces this one.
   */
  async announce(): Promise<void> {
    const generation = ++this.#announcement;
    this.#announcing += 1;
    await this.#retryUntilReported(
      () => this.#sendAnnouncement(),
      () => generation === this.#announcement,
    );
    this.#announcing -= 1;
  }

  stop(): void {
    this.#retries.stop();
  }

  #sendAnnouncement(): Promise<void> {
    const { leader, managerId, stateVersion } = this.#options;
    const open = [...this.#entries.values()];
    return leader.announceSessions({
      managerId,
      sessions: open.map(({ session: { nodeId, sessionId } }) => ({ nodeId, sessionId })),
      stateVersion: stateVersion?.() ?? STATE_VERSION,
    });
  }

  async #reportOpened(session: ReportedSession): Promise<void> {
    const { leader, managerId } = this.#options;
    const message = { managerId, ...session, address: session.description.address };
    await this.#retryUntilReported(
      () => leader.sessionOpened(message),
      () => this.#entries.get(session.sessionId)?.session === session,
    );
  }

  /**
   * Reports a closed session. If many attempts fail, reports all open sessions instead; the ended
   * one is not among them.
   */
  async #reportClosed(session: ReportedSession, ending: SessionEnd): Promise<void> {
    const { nodeId, sessionId } = session;
    const { leader, managerId } = this.#options;
    let attempts = 0;
    const isReported = await this.#retryUntilReported(
      () => leader.sessionClosed({ managerId, nodeId, sessionId, ...ending }),
      () => ++attempts < CLOSE_REPORT_ATTEMPTS_MAX,
    );
    if (!isReported && this.#announcing === 0) await this.announce();
  }

  /**
   * Retries a report, and returns false if it gave up. A node that does not exist needs no report.
   */
  #retryUntilReported(send: () => Promise<void>, isStillNeeded: () => boolean): Promise<boolean> {
    return this.#retries.untilSent(send, ["not-found"], isStillNeeded).catch(() => true);
  }
}
