import type { Clock } from "../clock.ts";
import type { LeaderPort } from "./leader-port.ts";

/** The resolution with which session inactivity is measured. */
const SILENCE_TICK_MS = 500;
/** Silence after which a session is late. Agents send a heartbeat at least every 6 s. */
const SESSION_LATE_MS = 7_500;
/** Time between two reports to the leader while no session is late. */
const LATE_REPORT_INTERVAL_MS = 2_000;
/** A timer that is later than this shows that the manager is slow. */
const TIMER_LATE_MS = 100;

interface WatchedSession {
  readonly nodeId: string;
  readonly sessionId: string;
}

interface LateSessionWatchOptions {
  readonly managerId: string;
  readonly leader: Pick<LeaderPort, "reportLateSessions">;
  readonly clock: Clock;
}

/** Measures how long each agent has been silent, and reports the late ones to the leader. */
export class LateSessionWatch {
  readonly #options: LateSessionWatchOptions;
  /** The time of the first tick after the last message of each session, oldest first. */
  readonly #heardAtMs = new Map<WatchedSession, number>();
  /** Sessions that the leader may consider late. */
  readonly #reported = new Set<WatchedSession>();
  /**
   * The sum of all ticks. Not a clock: a manager that is frozen or slow must not blame its agents
   * for that time.
   */
  #tickedMs = 0;
  /** The running timer. It stands for several ticks if none of them would report anything. */
  #step = { startedAtMs: 0, lengthMs: SILENCE_TICK_MS };
  #reportedAtMs = -Infinity;
  #isReporting = false;
  #cancelTimer: (() => void) | undefined;

  constructor(options: LateSessionWatchOptions) {
    this.#options = options;
  }

  /** Starts watching a new session whose agent sends heartbeats. */
  add(session: WatchedSession): void {
    if (this.#cancelTimer === undefined) this.#schedule(SILENCE_TICK_MS);
    this.#heardAtMs.set(session, this.#nowMs() + SILENCE_TICK_MS);
  }

  heard(session: WatchedSession): void {
    if (this.#heardAtMs.delete(session)) this.add(session);
  }

  /** Stops watching a session. Returns how long the session had been silent, if it was watched. */
  remove(session: WatchedSession): number | undefined {
    if (!this.#heardAtMs.has(session)) return undefined;
    const silentMs = this.#silenceOf(session);
    this.#heardAtMs.delete(session);
    this.#reported.delete(session);
    if (this.#heardAtMs.size === 0) {
      this.#cancelTimer?.();
      this.#cancelTimer = undefined;
    }
    return silentMs;
  }

  /** `#tickedMs`, with the ticks that have passed within the running timer. */
  #nowMs(): number {
    const { startedAtMs, lengthMs } = this.#step;
    const passedMs = Math.min(this.#options.clock.now() - startedAtMs, lengthMs - SILENCE_TICK_MS);
    return this.#tickedMs + passedMs - (passedMs % SILENCE_TICK_MS);
  }

  #silenceOf(session: WatchedSession): number {
    return Math.max(0, this.#nowMs() - (this.#heardAtMs.get(session) ?? Infinity));
  }

  #isLate(session: WatchedSession): boolean {
    return this.#silenceOf(session) >= SESSION_LATE_MS;
  }

  #schedule(lengthMs: number): void {
    const { clock } = this.#options;
    const startedAtMs = clock.now();
    this.#step = { startedAtMs, lengthMs };
    this.#cancelTimer = clock.setTimer(lengthMs, () => {
      const nowMs = clock.now();
      const isSlow = nowMs - startedAtMs - lengthMs > TIMER_LATE_MS;
      const isDue =
        lengthMs === LATE_REPORT_INTERVAL_MS ||
        nowMs - this.#reportedAtMs >= LATE_REPORT_INTERVAL_MS;
      this.#tickedMs += lengthMs;
      const maySkip = isDue && !isSlow && !this.#isReporting && this.#staysCalm();
      this.#schedule(maySkip ? LATE_REPORT_INTERVAL_MS : SILENCE_TICK_MS);
      if (!this.#isReporting) void this.#report(isDue);
    });
  }

  /** Whether no session can be late before the next regular report. */
  #staysCalm(): boolean {
    const [oldestMs = Infinity] = this.#heardAtMs.values();
    const silentMs = this.#tickedMs + LATE_REPORT_INTERVAL_MS - oldestMs;
    return this.#reported.size === 0 && silentMs < SESSION_LATE_MS;
  }

  async #report(isDue: boolean): Promise<void> {
    const { leader, managerId, clock } = this.#options;
    for (const session of this.#heardAtMs.keys()) {
      if (!this.#isLate(session)) break;
      this.#reported.add(session);
    }
    if (this.#reported.size === 0 && !isDue) return;
    this.#reportedAtMs = clock.now();
    const answered = [...this.#reported].filter((session) => !this.#isLate(session));
    const sessions = Array.from(this.#reported, (session) => ({
      nodeId: session.nodeId,
      sessionId: session.sessionId,
      silentMs: this.#isLate(session) ? this.#silenceOf(session) : 0,
    }));
    this.#isReporting = true;
    try {
      await leader.reportLateSessions({ managerId, sessions });
      for (const session of answered) this.#reported.delete(session);
    } catch {
      // The next tick reports again.
    }
    this.#isReporting = false;
  }
}
