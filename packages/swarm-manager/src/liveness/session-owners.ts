import type { Node } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import type { GossipPort } from "../ports/gossip.ts";
import { MANAGER_MISSES_MAX, MANAGER_SILENCE_MS, REPORT_DELAY_MS_MAX } from "./limits.ts";
import type { NodeRecord } from "./node-record.ts";

interface SessionOwner {
  reportedAtMs: number;
  /** Whether its periodic reports arrive. It sends none if no agent sends heartbeats. */
  isPunctual: boolean;
  punctualAtMs?: number;
  /**
   * Whether it responded in Raft at the last check, and its periodic reports, if any, may only be
   * late.
   */
  isExcused: boolean;
  /** Checks in a row at which it was silent, and did not respond in Raft either. */
  misses: number;
  cancelTimer?: (() => void) | undefined;
  /**
   * While the manager seems to have failed, the sessions that it had: their nodes by session id.
   */
  suspended?: Map<string, string> | undefined;
}

interface SessionOwnersOptions {
  readonly clock: Clock;
  readonly gossip: Pick<GossipPort, "stateOf" | "probeNow">;
  readonly records: ReadonlyMap<string, NodeRecord>;
  readonly isInContact: ((managerId: string) => boolean) | undefined;
  /** Called with the nodes for which the decision may have changed. */
  readonly onChanged: (nodeIds: readonly string[]) => void;
}

const NONE: ReadonlySet<string> = new Set();

/** Whether the node is a manager: a member of the Raft group, or about to be recorded as one. */
export function isManager(node: Node | undefined): boolean {
  return node !== undefined && (node.manager !== undefined || node.spec.role === "manager");
}

/**
 * The managers that have or had sessions. One that fails or is cut off cannot report the end of its
 * sessions, so they are closed here.
 */
export class SessionOwners {
  readonly #options: SessionOwnersOptions;
  readonly #owners = new Map<string, SessionOwner>();

  constructor(options: SessionOwnersOptions) {
    this.#options = options;
  }

  has(nodeId: string): boolean {
    return this.#owners.has(nodeId);
  }

  /**
   * Whether the manager would report a closed session. One that responds in Raft would report the
   * end of a session, even if its periodic reports are late, or it sends none.
   */
  isReporting(managerId: string): boolean {
    const owner = this.#owners.get(managerId);
    return owner !== undefined && (owner.isPunctual || owner.isExcused);
  }

  reportedAtMs(managerId: string): number {
    return this.#owners.get(managerId)?.reportedAtMs ?? -Infinity;
  }

  ids(): Iterable<string> {
    return this.#owners.keys();
  }

  /** Call it when a manager reports a session. */
  add(managerId: string): SessionOwner {
    const reportedAtMs = this.#options.clock.now();
    const owner = this.#owners.getOrInsertComputed(managerId, () => ({
      reportedAtMs,
      isPunctual: false,
      isExcused: false,
      misses: 0,
    }));
    owner.reportedAtMs = reportedAtMs;
    owner.misses = 0;
    if (owner.cancelTimer === undefined && this.#options.isInContact !== undefined) {
      this.#watch(managerId, owner);
    }
    return owner;
  }

  /**
   * Call it with each periodic report. While they arrive, the manager keeps its sessions, whatever
   * gossip says of it.
   */
  heard(managerId: string): void {
    const owner = this.add(managerId);
    const wasSilent = !this.isReporting(managerId);
    owner.isPunctual = true;
    owner.punctualAtMs = owner.reportedAtMs;
    this.#watch(managerId, owner);
    this.#options.records.get(managerId)?.forgetPort();
    this.review(managerId);
    if (wasSilent) this.#options.onChanged(this.#nodesAt(managerId));
  }

  /** Reevaluates the sessions that a manager serves. Call it on every change of any node. */
  review(nodeId: string): void {
    const { gossip, records } = this.#options;
    const owner = this.#owners.get(nodeId);
    if (owner === undefined) return;
    const state = gossip.stateOf(nodeId);
    const isSilent = !this.isReporting(nodeId);
    const isGone = state === "dead" || state === "left" || owner.misses >= MANAGER_MISSES_MAX;
    if (records.get(nodeId)?.port.state === "closed" || (isGone && isSilent)) {
      owner.suspended = new Map([...(owner.suspended ?? []), ...this.#close(nodeId, owner, NONE)]);
    } else this.#reopen(nodeId, owner);
  }

  /** Call it when a manager reports the end of a session. */
  ended(sessionId: string): void {
    for (const { suspended } of this.#owners.values()) suspended?.delete(sessionId);
  }

  /** Closes the sessions of a manager for good, except those in `stillOpen`. */
  closeAll(managerId: string, stillOpen: ReadonlySet<string>): void {
    const owner = this.#owners.get(managerId);
    if (owner === undefined) return;
    owner.suspended = undefined;
    this.#close(managerId, owner, stillOpen);
  }

  /** Closes the sessions of a manager that was demoted or removed. */
  remove(managerId: string): void {
    this.closeAll(managerId, NONE);
    this.#owners.get(managerId)?.cancelTimer?.();
    this.#owners.delete(managerId);
  }

  stop(): void {
    for (const { cancelTimer } of this.#owners.values()) cancelTimer?.();
    this.#owners.clear();
  }

  #watch(managerId: string, owner: SessionOwner): void {
    const { clock, gossip, isInContact, onChanged } = this.#options;
    owner.cancelTimer?.();
    owner.cancelTimer = clock.setTimer(MANAGER_SILENCE_MS, () => {
      const wasReporting = this.isReporting(managerId);
      if (owner.isPunctual) gossip.probeNow(managerId);
      owner.isPunctual = false;
      if (isInContact !== undefined) {
        const delayMs = clock.now() - (owner.punctualAtMs ?? Infinity);
        owner.misses = isInContact(managerId) ? 0 : owner.misses + 1;
        owner.isExcused = owner.misses === 0 && delayMs < REPORT_DELAY_MS_MAX;
        if (owner.isExcused) owner.reportedAtMs = clock.now();
        this.#watch(managerId, owner);
      }
      if (owner.misses <= MANAGER_MISSES_MAX) this.review(managerId);
      if (wasReporting !== this.isReporting(managerId)) onChanged(this.#nodesAt(managerId));
    });
  }

  #nodesAt(managerId: string): string[] {
    const { records } = this.#options;
    return [...records].filter(([, record]) => record.hasSessionAt(managerId)).map(([id]) => id);
  }

  #close(
    managerId: string,
    owner: SessionOwner,
    stillOpen: ReadonlySet<string>,
  ): Map<string, string> {
    const { clock, records, onChanged } = this.#options;
    const nowMs = clock.now();
    const closed = new Map<string, string>();
    for (const [nodeId, record] of records) {
      for (const id of record.closeManagerSessions(
        managerId,
        stillOpen,
        nowMs,
        owner.reportedAtMs,
      )) {
        closed.set(id, nodeId);
      }
    }
    onChanged([...closed.values()]);
    return closed;
  }

  /**
   * Restores a manager's suspended sessions. A manager that was only slow still has its sessions.
   * It does not report them again, unless it was marked as down.
   */
  #reopen(managerId: string, owner: SessionOwner): void {
    const { clock, records, onChanged } = this.#options;
    const { suspended } = owner;
    if (suspended === undefined) return;
    owner.suspended = undefined;
    for (const [sessionId, nodeId] of suspended) {
      records.get(nodeId)?.opened(sessionId, managerId, clock.now());
    }
    onChanged([...suspended.values()]);
  }
}
