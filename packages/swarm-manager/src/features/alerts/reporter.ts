import type { Alerts, OpenAlert } from "@waggle/swarm-state";
import { ALERTS_ID, OPEN_ALERTS_MAX, WAITING_MESSAGES_MAX } from "@waggle/swarm-state/internal";
import {
  ALERT_AFTER_MS,
  ALERT_BURST_MAX,
  ALERT_FLAPPING_MS,
  ALERT_GATHER_MS,
  ALERT_LINE_MAX,
  ALERT_REST_FACTOR,
  ALERT_SEARCH_MS,
  ALERT_SPACING_MS,
} from "./limits.ts";
import { messageOf, type News } from "./message.ts";
import { type LeaderFacts, type Problem, Problems } from "./problems.ts";

/**
 * Compares the problems with the open alerts, and writes a message about the differences that last. A new leader counts
 * all times from its own start, so it ends no alert before it has watched for a minute.
 */
export class Reporter {
  readonly problems: Problems;
  /** Whether the write of a message is under way, or has failed. */
  isStoring = false;
  readonly #facts: LeaderFacts;
  /** When each difference was first seen: `+KEY` for a problem without an alert, `-KEY` for the opposite. */
  #sinceMs = new Map<string, number>();
  /** When alerts have ended, by key. */
  readonly #endedMs = new Map<string, number>();

  constructor(facts: LeaderFacts) {
    this.#facts = facts;
    this.problems = new Problems(facts);
  }

  /** Returns the time of the next call. */
  async report(): Promise<number> {
    const { clock } = this.#facts;
    const startMs = clock.now();
    // The second search brings the texts up to date.
    const news =
      this.#compare(await this.problems.search(false)) &&
      this.#compare(await this.problems.search(true));
    const restMs = Math.min((clock.now() - startMs) * ALERT_REST_FACTOR, ALERT_AFTER_MS);
    this.isStoring = true;
    if (news !== undefined) await this.#store(news);
    this.isStoring = false;
    return clock.now() + Math.max(ALERT_SEARCH_MS, restMs);
  }

  /** The content of the message that is due now, if one is. */
  #compare(problems: readonly Problem[]): News | undefined {
    const nowMs = this.#facts.clock.now();
    const alerts = this.#facts.store.view().get("alerts", ALERTS_ID);
    if (alerts === undefined) return undefined;
    const before = this.#sinceMs;
    this.#sinceMs = new Map();
    let [longestMs, newestMs] = [0, -Infinity];
    const hasLasted = (difference: string, untilMs: number): boolean => {
      const sinceMs = before.get(difference) ?? nowMs;
      this.#sinceMs.set(difference, sinceMs);
      [longestMs, newestMs] = [Math.max(longestMs, untilMs - sinceMs), Math.max(newestMs, sinceMs)];
      return untilMs - sinceMs >= ALERT_GATHER_MS;
    };
    const present = new Set(problems.map(({ key }) => key));
    const ended = alerts.open.filter(
      ({ key, hasReturned }) =>
        // A node that is down reports no conditions.
        !(present.has(key) || present.has(`${key.split("/", 2).join("/")}/node-down`)) &&
        hasLasted(`-${key}`, hasReturned ? nowMs - ALERT_FLAPPING_MS + ALERT_AFTER_MS : nowMs),
    );
    const open = new Set(alerts.open.map(({ key }) => key));
    const began = new Map<string, OpenAlert>();
    for (const problem of open.size - ended.length < OPEN_ALERTS_MAX ? problems : []) {
      const { key, lostNodeId, isExpected = false, lastMs = nowMs } = problem;
      const isOwn = lostNodeId === undefined && !isExpected && !open.has(key);
      if (isOwn && hasLasted(`+${key}`, lastMs) && !began.has(key))
        began.set(key, this.#alertOf(problem, nowMs));
    }
    const waitMs = nowMs - newestMs < ALERT_GATHER_MS ? 2 * ALERT_GATHER_MS : 0;
    if (longestMs < ALERT_AFTER_MS + waitMs || !hasRoom(alerts, nowMs)) return undefined;
    return { began: [...began.values()], ended, problems };
  }

  #alertOf({ key, subject, finding }: Problem, nowMs: number): OpenAlert {
    const sinceMs = this.#sinceMs.get(`+${key}`) ?? nowMs;
    const hasReturned = sinceMs - (this.#endedMs.get(key) ?? -Infinity) < ALERT_FLAPPING_MS;
    const { cause } = finding;
    return { key, subject: subject.slice(0, ALERT_LINE_MAX), cause, sinceMs, hasReturned };
  }

  /** One write has the message and the alerts that it opens and ends, so a new leader neither loses nor repeats it. */
  async #store(news: News): Promise<void> {
    const { store, newId, clock } = this.#facts;
    const ended = new Set(news.ended.map(({ key }) => key));
    await store.update((tx) => {
      const alerts = tx.get("alerts", ALERTS_ID);
      if (alerts === undefined) return;
      const id = newId();
      const open = [...alerts.open.filter(({ key }) => !ended.has(key)), ...news.began];
      tx.update({
        ...alerts,
        open: open.slice(0, OPEN_ALERTS_MAX),
        waiting: [...alerts.waiting, { id, body: messageOf(tx, id, news, this.#facts) }],
        messagesUntilMs: Math.max(alerts.messagesUntilMs, tx.nowMs) + ALERT_SPACING_MS,
      });
    });
    for (const [key, atMs] of this.#endedMs)
      if (clock.now() - atMs > 2 * ALERT_FLAPPING_MS) this.#endedMs.delete(key);
    for (const key of ended) this.#endedMs.set(key, clock.now());
  }
}

function hasRoom({ waiting, messagesUntilMs }: Alerts, nowMs: number): boolean {
  const aheadMs = (ALERT_BURST_MAX - 1) * ALERT_SPACING_MS;
  return waiting.length < WAITING_MESSAGES_MAX && messagesUntilMs <= nowMs + aheadMs;
}
