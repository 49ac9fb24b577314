import type { Intent } from "./messages.ts";
import { Intents } from "./intents.ts";

/**
 * Status of a member in Serf. `leaving`: it announced its leave and still answers · `left`: it left
 * gracefully, or an operator removed it · `failed`: it disappeared without notice.
 */
export type SerfStatus = "alive" | "leaving" | "left" | "failed";

interface MemberRecord {
  status: SerfStatus;
  /** Lamport time of the latest accepted intent. */
  time: number;
  /**
   * Whether `time` is that of a join in a peer's state. Serf's agent reports a leaving member as
   * joined, too.
   */
  isUncertain: boolean;
  /** Whether an operator wants it forgotten as soon as it is gone. */
  isPruned: boolean;
}

/** The status of every member, from SWIM's events and from intents. */
export class Statuses {
  readonly #records = new Map<string, MemberRecord>();
  readonly #intents = new Intents();

  /** All members with the time of their latest intent. */
  get all(): readonly (readonly [string, Readonly<MemberRecord>])[] {
    return [...this.#records];
  }

  get(name: string): SerfStatus | undefined {
    return this.#records.get(name)?.status;
  }

  /** A member joined or came back. */
  join(name: string, nowMs: number): void {
    const record = this.#records.get(name);
    const intent = record ? undefined : this.#intents.take(name, nowMs);
    this.#records.set(name, {
      status: intent?.type === "leave" ? "leaving" : "alive",
      time: record?.time ?? intent?.time ?? 0,
      isUncertain: false,
      isPruned: false,
    });
  }

  /** A member is gone. Returns its new status; undefined if it was gone already. */
  markGone(name: string): "left" | "failed" | undefined {
    const record = this.#records.get(name);
    if (record === undefined || record.status === "left" || record.status === "failed") {
      return undefined;
    }
    record.status = record.status === "leaving" ? "left" : "failed";
    this.#prune(name, record);
    return record.status;
  }

  /** Forgets nodes that are no longer members. */
  retainMembers(isMember: (name: string) => boolean): void {
    for (const name of this.#records.keys()) if (!isMember(name)) this.#records.delete(name);
  }

  /**
   * Handles an intent. `old`: ignore it · `news`: forward it · `left`: forward it; a failed member
   * now counts as left.
   */
  handleIntent(intent: Intent, nowMs: number): "old" | "news" | "left" {
    const record = this.#records.get(intent.name);
    if (record === undefined) return this.#intents.put(intent, nowMs) ? "news" : "old";
    const isNews = record.isUncertain && intent.type === "leave" && intent.time === record.time;
    if (intent.time <= record.time && !isNews) return "old";
    record.time = intent.time;
    record.isUncertain = false;
    return intent.type === "join" ? this.#stay(record) : this.#leave(intent, record);
  }

  /**
   * Handles an intent from a peer's state. At an equal time, it can tell that a gone member has
   * left, but not that an alive one is leaving, because that one may have returned since.
   */
  handleStateIntent(intent: Intent, nowMs: number): "old" | "news" | "left" {
    const record = this.#records.get(intent.name);
    const isTold =
      intent.type === "leave" && record?.status === "failed" && intent.time === record.time;
    if (isTold) return this.#leave(intent, record);
    const outcome = this.handleIntent(intent, nowMs);
    if (record !== undefined && outcome !== "old") record.isUncertain = intent.type === "join";
    return outcome;
  }

  /** Whether an intent is later than all accepted ones. */
  isNewer({ name, time }: Intent): boolean {
    return time > (this.#records.get(name)?.time ?? -1);
  }

  #stay(record: MemberRecord): "news" {
    if (record.status === "leaving") record.status = "alive";
    return "news";
  }

  #leave({ name, prune }: Intent, record: MemberRecord): "news" | "left" {
    const hasFailed = record.status === "failed";
    if (record.status === "alive") record.status = "leaving";
    if (hasFailed) record.status = "left";
    record.isPruned ||= prune;
    this.#prune(name, record);
    return hasFailed ? "left" : "news";
  }

  #prune(name: string, { status, isPruned }: MemberRecord): void {
    if (isPruned && status === "left") this.#records.delete(name);
  }
}
