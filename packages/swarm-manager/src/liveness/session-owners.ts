import type { Clock } from "../clock.ts";
import { getOrInsert } from "../internal/maps.ts";
import type { GossipPort } from "../ports/gossip.ts";
import { MANAGER_MISSES_MAX, MANAGER_SILENCE_MS, REPORT_DELAY_MS_MAX } from "./limits.ts";
import type { NodeRecord } from "./node-record.ts";

interface SessionOwner {
  reportedAtMs: number;
  /** Whether its periodic reports arrive. Managers of earlier releases send none. */
  isPunctual: boolean;
  punctualAtMs?: number;
  /** Whether it responded in Raft at the last check, and its periodic reports, if any, may only be late. */
  isExcused: boolean;
  /** Checks in a row at which it was silent, and did not respond in Raft either. */
  misses: number;
  cancelTimer?: (() => void) | undefined;
  /** While the manager seems to have failed, the sessions that it had: their nodes by session id. */
  suspended?: Map<string, string> | undefined;
}

interface SessionHoldersOptions {
  readonly clock: Clock;
  readonly gossip: Pick<GossipPort, "stateOf" | "probeNow">;
  readonly records: ReadonlyMap<string, NodeRecord>;
  readonly isInContact: ((managerId: string) => boolean) | undefined;
  /** Called with the nodes for which the decision may have changed. */
  readonly onChanged: (nodeIds: readonly string[]) => void;
}

const NONE: ReadonlySet<string> = new Set();

/** The managers that have or had sessions. One that fails or is cut off cannot report the end of its sessions, so they are closed here. */
export class SessionOwners {
  readonly #options: SessionHoldersOptions;
  readonly #holders = new Map<string, SessionOwner>();

  constructor(options: SessionHoldersOptions) {
    this.#options = options;
  }

  has(nodeId: string): boolean {
    return this.#holders.has(nodeId);
  }

  /** Whether the manager would report a closed session. One that responds in Raft would report the end of a session, even if its periodic reports are late, or it sends none. */
  isReporting(managerId: string): boolean {
    const holder = this.#holders.get(managerId);
    return holder !== undefined && (holder.isPunctual || holder.isExcused);
  }

  reportedAtMs(managerId: string): number {
    return this.#holders.get(managerId)?.reportedAtMs ?? -Infinity;
  }

  ids(): Iterable<string> {
    return this.#holders.keys();
  }

  /** Call it when a manager reports a session. */
  add(managerId: string): SessionOwner {
    const reportedAtMs = this.#options.clock.now();
    const holder = getOrInsert(this.#holders, managerId, () => ({
      reportedAtMs,
      isPunctual: false,
      isExcused: false,
      misses: 0,
    }));
    holder.reportedAtMs = reportedAtMs;
    holder.misses = 0;
    if (holder.cancelTimer === undefined && this.#options.isInContact !== undefined)
      this.#watch(managerId, holder);
    return holder;
  }

  /** Call it with each periodic report. While they arrive, the manager keeps its sessions, whatever gossip says of it. */
  heard(managerId: string): void {
    const holder = this.add(managerId);
    const wasSilent = !this.isReporting(managerId);
    holder.isPunctual = true;
    holder.punctualAtMs = holder.reportedAtMs;
    this.#watch(managerId, holder);
    const record = this.#options.records.get(managerId);
    if (record !== undefined) record.port = "unknown";
    this.review(managerId);
    if (wasSilent) this.#options.onChanged(this.#nodesAt(managerId));
  }

  /** Reevaluates the sessions that a manager serves. Call it on every change of any node. */
  review(nodeId: string): void {
    const { gossip, records } = this.#options;
    const holder = this.#holders.get(nodeId);
    if (holder === undefined) return;
    const state = gossip.stateOf(nodeId);
    const isSilent = !this.isReporting(nodeId);
    const isGone = state === "dead" || state === "left" || holder.misses >= MANAGER_MISSES_MAX;
    if (records.get(nodeId)?.port === "closed" || (isGone && isSilent))
      holder.suspended = new Map([
        ...(holder.suspended ?? []),
        ...this.#close(nodeId, holder, NONE),
      ]);
    else this.#reopen(nodeId, holder);
  }

  /** Call it when a manager reports the end of a session. */
  ended(sessionId: string): void {
    for (const { suspended } of this.#holders.values()) suspended?.delete(sessionId);
  }

  /** Closes the sessions of a manager for good, except those in `still`. */
  closeAll(managerId: string, still: ReadonlySet<string>): void {
    const holder = this.#holders.get(managerId);
    if (holder === undefined) return;
    holder.suspended = undefined;
    this.#close(managerId, holder, still);
  }

  /** Closes the sessions of a manager that was demoted or removed. */
  remove(managerId: string): void {
    this.closeAll(managerId, NONE);
    this.#holders.get(managerId)?.cancelTimer?.();
    this.#holders.delete(managerId);
  }

  stop(): void {
    for (const { cancelTimer } of this.#holders.values()) cancelTimer?.();
    this.#holders.clear();
  }

  #watch(managerId: string, holder: SessionOwner): void {
    const { clock, gossip, isInContact, onChanged } = this.#options;
    holder.cancelTimer?.();
    holder.cancelTimer = clock.setTimer(MANAGER_SILENCE_MS, () => {
      const wasReporting = this.isReporting(managerId);
      if (holder.isPunctual) gossip.probeNow(managerId);
      holder.isPunctual = false;
      if (isInContact !== undefined) {
        const delayMs = clock.now() - (holder.punctualAtMs ?? Infinity);
        holder.misses = isInContact(managerId) ? 0 : holder.misses + 1;
        holder.isExcused = holder.misses === 0 && delayMs < REPORT_DELAY_MS_MAX;
        if (holder.isExcused) holder.reportedAtMs = clock.now();
        this.#watch(managerId, holder);
      }
      if (holder.misses <= MANAGER_MISSES_MAX) this.review(managerId);
      if (wasReporting !== this.isReporting(managerId)) onChanged(this.#nodesAt(managerId));
    });
  }

  #nodesAt(managerId: string): string[] {
    const { records } = this.#options;
    return [...records].filter(([, record]) => record.hasSessionAt(managerId)).map(([id]) => id);
  }

  #close(managerId: string, holder: SessionOwner, still: ReadonlySet<string>): Map<string, string> {
    const { clock, records, onChanged } = this.#options;
    const nowMs = clock.now();
    const closed = new Map<string, string>();
    for (const [nodeId, record] of records)
      for (const id of record.closedAt(managerId, still, nowMs, holder.reportedAtMs))
        closed.set(id, nodeId);
    onChanged([...closed.values()]);
    return closed;
  }

  /** Restores a manager's suspended sessions. A manager that was only slow still has its sessions. It does not report them again, unless it was marked as down. */
  #reopen(managerId: string, holder: SessionOwner): void {
    const { clock, records, onChanged } = this.#options;
    const { suspended } = holder;
    if (suspended === undefined) return;
    holder.suspended = undefined;
    for (const [sessionId, nodeId] of suspended)
      records.get(nodeId)?.opened(sessionId, managerId, clock.now());
    onChanged([...suspended.values()]);
  }
}
