import type { Clock } from "../clock.ts";
import { getOrInsert } from "../internal/maps.ts";
import type { GossipPort } from "../ports/gossip.ts";
import { MANAGER_SILENCE_MS } from "./limits.ts";
import type { NodeRecord } from "./node-record.ts";

interface Holder {
  reportedAtMs: number;
  /** Absent while the manager is silent. Those of earlier releases always are. */
  cancelTimer?: (() => void) | undefined;
  /** While the manager seems to have failed, the sessions that it had: their nodes by session id. */
  suspended?: Map<string, string> | undefined;
}

interface SessionHoldersOptions {
  readonly clock: Clock;
  readonly gossip: Pick<GossipPort, "stateOf" | "probeNow">;
  readonly records: ReadonlyMap<string, NodeRecord>;
  /** Called with the nodes for which the decision may have changed. */
  readonly onChanged: (nodeIds: readonly string[]) => void;
}

const NONE: ReadonlySet<string> = new Set();

/** The managers that have or had sessions. One that fails cannot report the end of its sessions, so they are closed here. */
export class SessionHolders {
  readonly #options: SessionHoldersOptions;
  readonly #holders = new Map<string, Holder>();

  constructor(options: SessionHoldersOptions) {
    this.#options = options;
  }

  has(nodeId: string): boolean {
    return this.#holders.has(nodeId);
  }

  isReporting(managerId: string): boolean {
    return this.#holders.get(managerId)?.cancelTimer !== undefined;
  }

  ids(): Iterable<string> {
    return this.#holders.keys();
  }

  /** Call it when a manager reports a session. */
  add(managerId: string): Holder {
    const reportedAtMs = this.#options.clock.now();
    const holder = getOrInsert(this.#holders, managerId, () => ({ reportedAtMs }));
    holder.reportedAtMs = reportedAtMs;
    return holder;
  }

  /** Call it with each periodic report. While they arrive, the manager keeps its sessions, whatever gossip says of it. */
  heard(managerId: string): void {
    const { clock, gossip, records, onChanged } = this.#options;
    const holder = this.add(managerId);
    holder.cancelTimer?.();
    holder.cancelTimer = clock.setTimer(MANAGER_SILENCE_MS, () => {
      holder.cancelTimer = undefined;
      gossip.probeNow(managerId);
      this.review(managerId);
      onChanged([...records.keys()].filter((id) => gossip.stateOf(id) === "dead"));
    });
    const record = records.get(managerId);
    if (record !== undefined) record.port = "unknown";
    this.review(managerId);
  }

  /** Call it with news of any node. */
  review(nodeId: string): void {
    const { gossip, records } = this.#options;
    const holder = this.#holders.get(nodeId);
    if (holder === undefined) return;
    const state = gossip.stateOf(nodeId);
    const isSilent = !this.isReporting(nodeId);
    if (state === "left" && isSilent) this.closeAll(nodeId, NONE);
    else if (records.get(nodeId)?.port === "closed" || (state === "dead" && isSilent))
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

  #close(managerId: string, holder: Holder, still: ReadonlySet<string>): Map<string, string> {
    const { clock, records, onChanged } = this.#options;
    const nowMs = clock.now();
    const closed = new Map<string, string>();
    for (const [nodeId, record] of records)
      for (const id of record.closedAt(managerId, still, nowMs, holder.reportedAtMs))
        closed.set(id, nodeId);
    onChanged([...closed.values()]);
    return closed;
  }

  /** A manager that was only slow still has its sessions. It does not report them again, unless it was marked as down. */
  #reopen(managerId: string, holder: Holder): void {
    const { clock, records, onChanged } = this.#options;
    const { suspended } = holder;
    if (suspended === undefined) return;
    holder.suspended = undefined;
    for (const [sessionId, nodeId] of suspended)
      records.get(nodeId)?.opened(sessionId, managerId, clock.now());
    onChanged([...suspended.values()]);
  }
}
