import type { ConfState, NodeId } from "@waggle/raft-core";
import { RaftNodeError } from "../errors.ts";
import { WRONG_STORE_ELECTION_TIMEOUTS, INBOUND_CONNECTIONS_MAX } from "../limits.ts";
import type { PeerReport } from "../network/report.ts";
import type { ResolvedOptions } from "../options.ts";
import { hasQuorum } from "../replica/base/members.ts";

/** Dependencies of {@link ForeignPeers}. */
export interface ForeignPeersDependencies {
  readonly options: ResolvedOptions;
  readonly confState: ConfState;
  readonly leadership: { readonly leader: NodeId | undefined };
}

/**
 * Tracks peers that belong to other Raft groups, and decides whether this member is the one with
 * the wrong store.
 */
export class ForeignPeers {
  readonly #deps: ForeignPeersDependencies;
  readonly #heardMs = new Map<NodeId, number>();
  readonly #logged = new Set<NodeId>();
  #leaderlessTicks = 0;

  constructor(deps: ForeignPeersDependencies) {
    this.#deps = deps;
  }

  has(peer: NodeId): boolean {
    const { clock, electionTicks, tickMs } = this.#deps.options;
    const ageMs = clock.now() - (this.#heardMs.get(peer) ?? -Infinity);
    return ageMs <= WRONG_STORE_ELECTION_TIMEOUTS * electionTicks * tickMs;
  }

  add(peer: NodeId, mismatch: string): void {
    const { clock, logger } = this.#deps.options;
    if (this.#logged.size >= INBOUND_CONNECTIONS_MAX) {
      this.#logged.clear();
      this.#heardMs.clear();
    }
    this.#heardMs.set(peer, clock.now());
    if (this.#logged.has(peer)) return;
    this.#logged.add(peer);
    const error = new RaftNodeError("wrong-store", `${mismatch}. Check its directory and address`);
    logger.error(`ignoring node ${peer}, which belongs to another group`, { peer, error });
  }

  delete(peer: NodeId): void {
    this.#heardMs.delete(peer);
  }

  tick(): void {
    const hasLeader = this.#deps.leadership.leader !== undefined;
    this.#leaderlessTicks = hasLeader ? 0 : this.#leaderlessTicks + 1;
  }

  /**
   * Whether this member was started with the wrong data directory: the reporting peer's group is
   * the real one, and this member's store does not belong to it. Normally this takes a report from
   * that group's leader or from a quorum, so that one peer with a stale directory cannot stop a
   * working group.
   */
  isMisplaced({ isLeader, record }: PeerReport): boolean {
    const { confState, options } = this.#deps;
    const { id, electionTicks } = options;
    const isExpected = id in record.marks && !(id in record.removed);
    if (hasQuorum(confState, (voter) => voter === id)) {
      // A sole founder whose directory was wiped bootstraps a new group and serves an empty state.
      // Stop it on any peer's report, without waiting for the old group to elect a leader.
      const wasSoleFounder = record.founders?.every((founder) => founder === id) ?? true;
      return isExpected && (isLeader || wasSoleFounder);
    }
    if (this.#leaderlessTicks < WRONG_STORE_ELECTION_TIMEOUTS * electionTicks) return false;
    return (isExpected && isLeader) || hasQuorum(confState, (voter) => this.has(voter));
  }
}
