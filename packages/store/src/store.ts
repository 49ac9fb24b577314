import type { RaftNode } from "@waggle/raft";
import type { Kinds, ObjectStore } from "@waggle/swarm-state/store";

/** A member of the group. */
export interface MemberInfo {
  /** Its `name`, or its id as text while this member has not learned the name. */
  readonly name: string;
  /** Its entry in its own `peers`, if known. */
  readonly address: string | undefined;
  /** Its id in Raft. A member gets a new one each time it joins. */
  readonly id: number;
  /** False while a new member receives the state. */
  readonly isVoter: boolean;
  readonly isLeader: boolean;
}

/** Options of {@link Store.setMembers}. */
export interface SetMembersOptions {
  /** Default: 60 000. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A running member: an object store, and the methods for its group. */
export interface Store<K extends Kinds> extends ObjectStore<K>, AsyncDisposable {
  /** The Raft node, for its status and backups. */
  readonly raft: RaftNode;
  /**
   * Resolves when the member has stopped, and has freed its port and directory: to undefined after
   * `close`, or to the reason if it was removed or has failed. Never rejects.
   */
  readonly closed: Promise<Error | undefined>;
  /** Returns the members of the group, as this one knows them, sorted by name. */
  members(): readonly MemberInfo[];
  /**
   * Makes the group consist of exactly these members, given as names or as entries of `peers`. It
   * waits until all of them have joined, also those that were removed earlier. Then it removes the
   * others, which must keep running until it resolves.
   * @throws StoreError `unavailable`: the message says what has changed, and a repeated call
   *   continues; `misuse`.
   */
  setMembers(names: readonly string[], options?: SetMembersOptions): Promise<void>;
  /**
   * Releases this member's locks and elections, hands over the leadership, and stops. It remains a
   * member of the group. Takes 16 s at most, even if the disk or the others hang. Never rejects.
   */
  close(): Promise<void>;
}
