import { type Entry, NO_NODE, type NodeId, type RaftStatus } from "@waggle/raft-core";
import type { StoredState } from "@waggle/raft-storage";
import { WRONG_STORE_ELECTION_TIMEOUTS } from "../limits.ts";
import type { PeerReport } from "../network/report.ts";
import type { ResolvedOptions } from "../options.ts";
import { checksumOf, isProposal } from "./entry-checksum.ts";
import { describeShortfall } from "./record.ts";

/** The result of comparing a log with the report of a peer. */
export type LogVerdict =
  /** `plausible`: nothing contradicts the log, but no entry could be compared. */
  | { readonly type: "same" | "plausible" | "undecided" }
  | { readonly type: "different"; readonly evidence: string };

/**
 * The log of a store without a group id, as it was at the start. If a peer knows that the member
 * had an id, the log is either a copy without the metadata, or belongs to another group.
 */
export class UnidentifiedLog {
  readonly #options: ResolvedOptions;
  readonly #entries: readonly Entry[];
  readonly #commit: number;
  #undecidedSinceMs: number | undefined;

  constructor(options: ResolvedOptions, { entries, hardState }: StoredState) {
    this.#options = options;
    this.#entries = entries;
    this.#commit = hardState?.commit ?? 0;
  }

  /** Compares the log with the committed entries that the marks of a peer name. */
  compare(peer: NodeId, { record, isLeader }: PeerReport, status: RaftStatus): LogVerdict {
    const ownMark = record.marks[status.id];
    const shortfall = ownMark && describeShortfall(peer, ownMark, status);
    if (shortfall !== undefined) return { type: "different", evidence: shortfall };
    let hasMatch = false;
    for (const mark of Object.values(record.marks)) {
      const known = mark.entry;
      const entry = known && this.#entries[known.index - (this.#entries[0]?.index ?? 0)];
      if (known === undefined || entry === undefined) continue;
      if (checksumOf(entry).crc === known.crc) hasMatch ||= isProposal(entry);
      else if (entry.index <= this.#commit || mark === ownMark) {
        const evidence = `its entry ${entry.index} is not the one that member ${peer} knows`;
        return { type: "different", evidence };
      }
    }
    if (hasMatch) return { type: "same" };
    const isAhead = Object.values(record.marks).every(({ index }) => index < this.#commit);
    if (isAhead && status.leader === NO_NODE) return this.#awaitLeader(peer, isLeader);
    return { type: "plausible" };
  }

  // A log that is ahead of all marks could win an election, and replace the log of the group. A
  // follower may just be behind, but a leader that stays in office has all committed entries.
  #awaitLeader(peer: NodeId, isLeader: boolean): LogVerdict {
    const { clock, electionTicks, tickMs } = this.#options;
    const periodMs = WRONG_STORE_ELECTION_TIMEOUTS * electionTicks * tickMs;
    this.#undecidedSinceMs ??= clock.now();
    const waitedMs = clock.now() - this.#undecidedSinceMs;
    if (isLeader && waitedMs >= periodMs) {
      const evidence = `it has committed entry ${this.#commit}, but the leader ${peer} has not`;
      return { type: "different", evidence };
    }
    return { type: waitedMs < 2 * periodMs ? "undecided" : "plausible" };
  }
}
