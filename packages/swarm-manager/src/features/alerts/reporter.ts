import type { Alerts, OpenAlert } from "@waggle/swarm-state";
import {
  ALERTS_ID,
  groupBy,
  OPEN_ALERTS_MAX,
  WAITING_MESSAGES_MAX,
} from "@waggle/swarm-state/internal";
import { followUpKey, isStillFiring, newCausesOf, problemKeyOf } from "./coverage.ts";
import { PendingTransitions } from "./pending-transitions.ts";
import {
  ALERT_AFTER_MS,
  ALERT_BURST_MAX,
  ALERT_CAUSES_MAX,
  ALERT_LINE_MAX,
  ALERT_SEARCH_MS,
} from "./limits.ts";
import { buildAlertBody, type AlertChanges } from "./message.ts";
import type { Problem } from "./problems.ts";
import { type AlertContext, ProblemScanner } from "./scanner.ts";

/** After a long scan, the leader waits this many times its duration, but at most a minute. */
const ALERT_IDLE_FACTOR = 20;

/**
 * The flapping window. A problem that returns within this time after it was resolved must then be
 * absent this long to count as resolved.
 */
const ALERT_FLAPPING_MS = 900_000;
/** Time between two messages after a burst of `ALERT_BURST_MAX`. */
const ALERT_SPACING_MS = 120_000;

/** What one comparison of the problems with the open alerts reads. */
interface Comparison {
  /** The open alerts. This map and `problems` are keyed by problem key. */
  readonly open: ReadonlyMap<string, readonly OpenAlert[]>;
  readonly problems: ReadonlyMap<string, readonly Problem[]>;
  readonly differences: PendingTransitions;
  readonly nowMs: number;
}

/**
 * Compares the problems with the open alerts, and writes a message about the differences that last.
 * A new leader counts all times from its own start, so it ends no alert before it has watched for a
 * minute.
 */
export class AlertReporter {
  readonly problems: ProblemScanner;
  /** Whether the write of a message is under way, or has failed. */
  isStoring = false;
  readonly #context: AlertContext;
  /** What the last comparison has found. */
  #differences: PendingTransitions | undefined;
  /** When alerts have ended, by the key of their problems. */
  readonly #endedMs = new Map<string, number>();

  constructor(context: AlertContext) {
    this.#context = context;
    this.problems = new ProblemScanner(context);
  }

  /**
   * Compares problems with alerts, and queues a message if one is due. Returns the time of the next
   * call.
   */
  async report(): Promise<number> {
    const { clock } = this.#context;
    const startMs = clock.now();
    let changes = this.#compare(await this.problems.search("changed"));
    // The texts of a message must be up to date, also those of problems whose objects have not
    // changed.
    if (changes !== undefined) {
      changes = this.#compare(await this.problems.search("changed-and-known"));
    }
    const idleMs = Math.min((clock.now() - startMs) * ALERT_IDLE_FACTOR, ALERT_AFTER_MS);
    this.isStoring = true;
    if (changes !== undefined) await this.#storeMessage(changes);
    this.isStoring = false;
    return clock.now() + Math.max(ALERT_SEARCH_MS, idleMs);
  }

  /** The content of the message that is due now, if one is. */
  #compare(problems: readonly Problem[]): AlertChanges | undefined {
    const nowMs = this.#context.clock.now();
    const alerts = this.#context.store.view().get("alerts", ALERTS_ID);
    if (alerts === undefined) return undefined;
    const differences = new PendingTransitions(nowMs, this.#differences);
    this.#differences = differences;
    const comparison = {
      open: groupBy(alerts.open, problemKeyOf),
      problems: groupBy(problems, ({ key }) => key),
      differences,
      nowMs,
    };
    const ended = findEnded(comparison);
    const mayOpenMore = alerts.open.length - ended.length < OPEN_ALERTS_MAX;
    const began = mayOpenMore ? this.#findBegun(comparison) : [];
    if (!differences.isMessageDue || !isWithinRateLimit(alerts, nowMs)) return undefined;
    return { began, ended: [...ended, ...findReplaced(comparison, began, ended)], problems };
  }

  /**
   * The new alerts for the problems, and the causes, that have lasted. Causes that begin together
   * share an alert.
   */
  #findBegun({ open, problems, differences, nowMs }: Comparison): OpenAlert[] {
    const began: OpenAlert[] = [];
    for (const [key, all] of problems) {
      const alerts = open.get(key) ?? [];
      const own = all.filter(({ lostNodeId, isExpected }) => !lostNodeId && isExpected !== true);
      const lasting = own.flatMap((problem) => {
        // The first alert does not wait for one cause to last, because a program can fail
        // differently each time.
        const alertKeys =
          alerts.length === 0
            ? [key]
            : newCausesOf(problem, alerts).map((code) => followUpKey(key, code));
        return alertKeys.flatMap((alertKey) => {
          const { sinceMs, hasLasted } = differences.note(
            "began",
            alertKey,
            problem.lastMs ?? nowMs,
          );
          return hasLasted ? this.#alertOf(problem, alertKey, sinceMs) : [];
        });
      });
      const causes = new Set(own.flatMap((problem) => newCausesOf(problem, alerts)));
      if (lasting[0] !== undefined) began.push(this.#withCauses(lasting[0], [...causes]));
    }
    return began;
  }

  #alertOf(
    { key: problemKey, subject, finding }: Problem,
    key: string,
    sinceMs: number,
  ): OpenAlert {
    const endedAtMs = this.#endedMs.get(problemKey);
    const hasReturned = endedAtMs !== undefined && sinceMs - endedAtMs < ALERT_FLAPPING_MS;
    const { cause } = finding;
    return { key, subject: subject.slice(0, ALERT_LINE_MAX), cause, sinceMs, hasReturned };
  }

  /**
   * Records the causes of an alert. If there are too many, it records none, and then covers all
   * causes.
   */
  #withCauses(alert: OpenAlert, causeCodes: readonly string[]): OpenAlert {
    const hasFew = causeCodes.length > 0 && causeCodes.length <= ALERT_CAUSES_MAX;
    return hasFew ? { ...alert, causeCodes } : alert;
  }

  /**
   * Stores the message atomically with the alerts that it opens and resolves, so a new leader
   * neither loses nor repeats it.
   */
  async #storeMessage(changes: AlertChanges): Promise<void> {
    const { store, newId, clock } = this.#context;
    const ended = new Set(changes.ended.map(({ key }) => key));
    await store.update((tx) => {
      const alerts = tx.get("alerts", ALERTS_ID);
      if (alerts === undefined) return;
      const id = newId();
      const open = [...alerts.open.filter(({ key }) => !ended.has(key)), ...changes.began];
      tx.update({
        ...alerts,
        open: open.slice(0, OPEN_ALERTS_MAX),
        waiting: [...alerts.waiting, { id, body: buildAlertBody(tx, id, changes, this.#context) }],
        messagesUntilMs: Math.max(alerts.messagesUntilMs, tx.nowMs) + ALERT_SPACING_MS,
      });
    });
    for (const [key, atMs] of this.#endedMs) {
      if (clock.now() - atMs > 2 * ALERT_FLAPPING_MS) this.#endedMs.delete(key);
    }
    for (const alert of changes.ended) this.#endedMs.set(problemKeyOf(alert), clock.now());
  }
}

/** The open alerts whose problem has been absent for long enough. */
function findEnded({ open, problems, differences, nowMs }: Comparison): OpenAlert[] {
  const ended: OpenAlert[] = [];
  for (const alert of [...open.values()].flat()) {
    const [kind, id] = alert.key.split("/");
    const key = problemKeyOf(alert);
    const current = problems.get(key) ?? [];
    // A node that is down reports no conditions, so its other alerts stay open.
    if (isStillFiring(alert, current) || problems.has(`${kind}/${id}/node-down`)) continue;
    // The last alert of a problem stays until the new cause has one.
    const isLast = open.get(key)?.some((other) => isStillFiring(other, current)) !== true;
    if (current.length > 0 && isLast) continue;
    // A problem that has returned before must be absent for longer.
    const extraMs = alert.hasReturned ? ALERT_FLAPPING_MS - ALERT_AFTER_MS : 0;
    const { hasLasted } = differences.note("ended", alert.key, nowMs - extraMs);
    if (hasLasted) ended.push(alert);
  }
  return ended;
}

/** The alerts whose cause has given way to that of a new alert. One message reports both. */
function findReplaced(
  { open, problems }: Comparison,
  began: readonly OpenAlert[],
  ended: readonly OpenAlert[],
): OpenAlert[] {
  return began
    .map(problemKeyOf)
    .flatMap((key) =>
      (open.get(key) ?? []).filter(
        (alert) =>
          !alert.hasReturned &&
          !ended.includes(alert) &&
          !isStillFiring(alert, problems.get(key) ?? []),
      ),
    );
}

/**
 * Whether the rate limit allows another message. Each message moves `messagesUntilMs` ahead by one
 * spacing. A burst has ended when that time is too far ahead.
 */
function isWithinRateLimit({ waiting, messagesUntilMs }: Alerts, nowMs: number): boolean {
  const aheadMs = (ALERT_BURST_MAX - 1) * ALERT_SPACING_MS;
  return waiting.length < WAITING_MESSAGES_MAX && messagesUntilMs <= nowMs + aheadMs;
}
