import { isDeepStrictEqual } from "node:util";
import { type Entry, logIndex, type NodeId, type RaftCore } from "@waggle/raft-core";
import type { RaftStore, StoredState } from "@waggle/raft-storage";
import { RaftNodeError } from "../errors.ts";
import type { PeerReport } from "../network/report.ts";
import { EMPTY_STATE_INDEX } from "../replica/apply/applier.ts";
import type { StoredFormats } from "../replica/monitors/format-report.ts";
import { HOW_TO_REPLACE, logLost } from "../replica/log/lost-log.ts";
import { membersOf } from "../replica/base/members.ts";
import type { ReplicaState } from "../replica/base/state.ts";
import { hardStateWrite, type StorageWriter } from "../replica/log/storage-writer.ts";
import { checksumOf } from "./entry-checksum.ts";
import { ForeignPeers, type ForeignPeersDependencies } from "./foreign-peers.ts";
import { adoptGroupId, GroupIdProposer } from "./group-id.ts";
import { IdentityWriter, isUrgentChange } from "./identity-writer.ts";
import {
  describeMismatch,
  describeShortfall,
  type GroupRecord,
  type HighWaterMark,
  mergeMembers,
} from "./record.ts";
import { hasMetadata, type StoredIdentity } from "./stored-identity.ts";
import { UnidentifiedLog } from "./unidentified-log.ts";

/** Dependencies of {@link Identity}. */
export interface IdentityDependencies extends ForeignPeersDependencies {
  readonly core: Pick<RaftCore, "id" | "status">;
  readonly commits: {
    readonly queuedIndex: number;
    readonly durableTerm: number;
    readonly lastProposal: Entry | undefined;
  };
  readonly state: ReplicaState;
  readonly reports: { push(): void };
  fail(error: unknown): void;
}

/** A store, and its content at the start. */
export interface LoadedStore {
  readonly store: RaftStore;
  readonly initial: StoredState;
  readonly identity: StoredIdentity;
}

/**
 * Rejects peers from other Raft groups, and stops this member if it has lost a part of its log.
 *
 * Each connection begins with the sender's report, which has the high-water marks of all members
 * (the highest log position that each is known to have persisted). So a member that is below its
 * own mark learns it before it can answer a request for its vote. Only the member itself compares,
 * because a peer's view of it may always be out of date.
 */
export class Identity {
  readonly foreignPeers: ForeignPeers;
  readonly isPersistent: boolean;
  readonly #deps: IdentityDependencies;
  readonly #log: StorageWriter;
  readonly #writer: IdentityWriter;
  readonly #proposer = new GroupIdProposer();
  readonly #hasStartedEmpty: boolean;
  #current: StoredIdentity;
  /** Set until a member that has started with a log has a group id. */
  #unidentified: UnidentifiedLog | undefined;
  #onGroupId: ((groupId: string | undefined) => void) | undefined;

  constructor(deps: IdentityDependencies, log: StorageWriter, loaded: LoadedStore) {
    const { store, initial, identity: stored } = loaded;
    this.#deps = deps;
    this.#log = log;
    this.#current = stored;
    this.#hasStartedEmpty = deps.core.status().lastIndex <= EMPTY_STATE_INDEX;
    this.isPersistent = hasMetadata(store);
    if (this.isPersistent && !this.#hasStartedEmpty && stored.record.groupId === undefined) {
      this.#unidentified = new UnidentifiedLog(deps.options, initial);
    }
    this.foreignPeers = new ForeignPeers(deps);
    const onSaved = (): void => deps.reports.push();
    const onFailed = (error: unknown): void => deps.fail(error);
    this.#writer = new IdentityWriter({ options: deps.options, store, onSaved, onFailed }, stored);
  }

  get record(): GroupRecord {
    return this.#current.record;
  }

  /** Reports the group id now and when it is set, if this member can have one. */
  watchGroupId(listener: (groupId: string | undefined) => void): void {
    if (!this.isPersistent) return;
    this.#onGroupId = listener;
    listener(this.record.groupId);
  }

  /** Brings the record up to date with this member's own state, and returns it for a report. */
  refresh(): GroupRecord {
    const { core, commits, confState } = this.#deps;
    const saved = this.#writer.saved.record;
    let { owner, record } = this.#current;
    if (commits.queuedIndex > EMPTY_STATE_INDEX && membersOf(confState).has(core.id)) {
      const hasGroupId = saved.groupId !== undefined;
      const entry = commits.lastProposal && checksumOf(commits.lastProposal);
      const mark = { term: commits.durableTerm, index: commits.queuedIndex, hasGroupId, entry };
      record = mergeMembers(record, { marks: { [core.id]: mark } });
      owner = core.id;
    }
    if (this.isPersistent && record.groupId === undefined) {
      const status = core.status();
      this.#proposer.saved(core.id, saved, status.term);
      record = this.#proposer.advance(record, status);
    }
    this.#update({ owner, record });
    // A proposal in a report counts as accepted, so it must be durable.
    return { ...record, proposal: saved.proposal };
  }

  /** Whether a peer's messages may reach Raft. May stop this member. */
  admits(peer: NodeId, report: PeerReport): boolean {
    const mismatch = describeMismatch(this.record, report.record);
    if (mismatch === undefined) return true;
    this.foreignPeers.add(peer, mismatch);
    if (this.foreignPeers.isMisplaced(report)) this.#stopMisplaced(peer, report, mismatch);
    return false;
  }

  /** Learns from a new report. Returns whether the peer's messages may reach Raft. */
  receive(peer: NodeId, report: PeerReport): boolean {
    if (!this.admits(peer, report)) return false;
    const { record: theirs, isPersistent, term } = report;
    // A peer that once stored the group id and now lacks it has another store. When it receives
    // this member's report, it either stops or adopts the id.
    const lacksId = isPersistent && theirs.groupId === undefined;
    if (lacksId && this.record.marks[peer]?.hasGroupId === true) return false;
    const ownMark = theirs.marks[this.#deps.core.id];
    const log = ownMark?.hasGroupId === true ? this.#unidentified : undefined;
    if (log !== undefined && !this.#isLogOfGroup(log, peer, report)) return false;
    this.foreignPeers.delete(peer);
    this.#proposer.saved(peer, theirs, term);
    // The sole voter of a group can get its id back only from a learner.
    const restoresId = log !== undefined && membersOf(this.#deps.confState).has(peer);
    if (!restoresId && !this.trusts(peer, report)) return true;
    if (ownMark !== undefined) this.#checkOwnMark(peer, ownMark);
    if (this.#deps.state !== "running") return false;
    let record = mergeMembers(this.record, theirs);
    if (this.isPersistent) record = adoptGroupId(record, theirs);
    if (restoresId || this.#deps.confState.voters.length === 0) {
      record = { founders: theirs.founders, ...record };
    }
    this.#update({ record });
    if (record.proposal !== undefined) this.#deps.reports.push();
    return true;
  }

  /**
   * Whether a report is about this group. Without ids to prove it, a learner is not trusted: it may
   * have been added by mistake, with the log of another group.
   */
  trusts(peer: NodeId, { record }: PeerReport): boolean {
    if (record.groupId !== undefined && record.groupId === this.record.groupId) return true;
    const { confState, leader, lastIndex } = this.#deps.core.status();
    const voters = [leader, ...confState.voters, ...confState.votersOutgoing];
    return lastIndex <= EMPTY_STATE_INDEX || voters.includes(peer);
  }

  noteRemoval(member: NodeId, index: number): void {
    this.#update({ record: mergeMembers(this.record, { removed: { [member]: index } }) });
  }

  /** Stores what this member knows of the members' formats. */
  noteFormats(formats: StoredFormats): void {
    this.#update({ formats });
  }

  stop(): void {
    this.#writer.save(this.#current);
  }

  #update(change: Partial<StoredIdentity>): void {
    const [before, after] = [this.#current, { ...this.#current, ...change }];
    if (!isDeepStrictEqual(before, after)) {
      this.#current = after;
      if (isUrgentChange(before, after)) this.#deps.reports.push();
    }
    if (after.record.groupId !== before.record.groupId) {
      this.#unidentified = undefined;
      this.#onGroupId?.(after.record.groupId);
    }
    this.#writer.saveIfDue(this.#current);
  }

  /**
   * Whether this member's log fits a peer that knows it with a group id. May stop this member, but
   * leaves the store unchanged, because it may be that of another group.
   */
  #isLogOfGroup(log: UnidentifiedLog, peer: NodeId, report: PeerReport): boolean {
    const { core, leadership, options } = this.#deps;
    const { id } = core;
    const verdict = log.compare(peer, report, core.status());
    if (verdict.type === "different") {
      const { evidence } = verdict;
      // One peer with a wrong directory must not stop a working group.
      if (leadership.leader !== undefined || !this.trusts(peer, report)) {
        this.foreignPeers.add(peer, evidence);
      } else this.#deps.fail(wrongStore(id, `its store has no group id, and ${evidence}`));
      return false;
    }
    if (verdict.type === "plausible") {
      const message =
        "the store has lost its group id, and no entry could be compared with a peer's. It is" +
        " treated as a copy of this member's log. Copy the metadata together with a log";
      options.logger.warn(message, { id, peer });
    }
    return verdict.type !== "undecided";
  }

  /** Stops this member if its store is below the mark that a peer has for it. */
  #checkOwnMark(peer: NodeId, mark: HighWaterMark): void {
    const { id, term, vote, lastIndex } = this.#deps.core.status();
    const loss = describeShortfall(peer, mark, { term, lastIndex });
    if (loss === undefined) return;
    if (mark.index > lastIndex) {
      // Persist a commit index beyond the log, so that the next start fails with `log-lost` even if
      // the store cannot save metadata.
      const commit = logIndex(mark.index);
      this.#log.write(hardStateWrite(id, { term, vote, commit }), true);
    }
    this.#stopPermanently(loss);
  }

  #stopMisplaced(peer: NodeId, { record }: PeerReport, mismatch: string): void {
    const { id } = this.#deps.core;
    if (this.#hasStartedEmpty && id in record.marks) {
      this.#stopPermanently(
        `it began a new group on an empty store, but member ${peer} has the old one`,
      );
    } else {
      this.#deps.fail(wrongStore(id, `member ${peer} is in another group (${mismatch})`));
    }
  }

  // Stops this member and persists the reason, because after a restart it might reach only peers
  // that are unaware of the loss.
  #stopPermanently(loss: string): void {
    const { id } = this.#deps.core;
    this.#current = { ...this.#current, owner: id, loss };
    this.#deps.fail(logLost(id, loss));
  }
}

function wrongStore(id: NodeId, evidence: string): RaftNodeError {
  return new RaftNodeError(
    "wrong-store",
    `the store of member ${id} does not match its peers: ${evidence}. Its log is unchanged.` +
      ` Start it with the right directory and addresses, or ${HOW_TO_REPLACE}`,
  );
}
