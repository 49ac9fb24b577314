import type { Entry, HardState, Snapshot } from "./entry.ts";
import type { LogIndex, NodeId } from "./ids.ts";
import type { Message } from "./messages.ts";
import type { StorageRequest } from "./storage-messages.ts";

/**
 * The role of a member. A pre-candidate asks whether it could win an election and has promised
 * nothing yet.
 */
export type Role = "follower" | "pre-candidate" | "candidate" | "leader";

/** State that need not be stored; for drivers and users to observe. */
export interface SoftState {
  /** The leader of the current term; 0 when it is unknown. */
  readonly leader: NodeId;
  readonly role: Role;
}

/** A confirmed linearizable read: serve it once `index` is applied. */
export interface ReadState {
  readonly index: LogIndex;
  /** The bytes passed to `readIndex`. */
  readonly context: Uint8Array;
}

/**
 * One batch of effects. The driver must do the following, in this order:
 *
 * 1. send `messages` (this may overlap with the disk write of step 2: thesis, 10.2.1);
 * 2. make `snapshot`, `entries` and `hardState` durable, in one write where possible; sync only
 *    when `mustSync`;
 * 3. send `messagesAfterPersist`;
 * 4. apply `snapshot` and then `committedEntries` to the state machine; pass every membership
 *    change among them to `applyConfChange`;
 * 5. call `advance()`. Only then may `ready()` be called again.
 *
 * With `asyncStorageWrites`: send `messages`, and pass each request in `storage` to its thread.
 * There is no `advance()`, and `messagesAfterPersist` is empty; `storage` contains everything to
 * write and apply.
 */
export interface Ready {
  /** Undefined when neither leader nor role changed. May be handled at any time. */
  readonly softState: SoftState | undefined;
  /**
   * The hard state to persist; undefined when unchanged. Never persist it before `entries`, because
   * its commit index may refer to them.
   */
  readonly hardState: HardState | undefined;
  /** Entries to persist. They replace all stored entries from their first index on. */
  readonly entries: readonly Entry[];
  /**
   * A received snapshot. Make it durable, and discard the old log in the same write; then apply it.
   */
  readonly snapshot: Snapshot | undefined;
  /**
   * Committed entries to apply in order, after `snapshot` and after the write: an entry may be in
   * `entries` too.
   */
  readonly committedEntries: readonly Entry[];
  /** Messages that may be sent at any time, because they do not depend on the disk write. */
  readonly messages: readonly Message[];
  /** Messages to send only after this batch is durable, because they promise that it is. */
  readonly messagesAfterPersist: readonly Message[];
  /** Confirmed reads. Serve each once its `index` is applied. */
  readonly readStates: readonly ReadState[];
  /**
   * Whether to fsync before continuing. If false, only the commit index changed, and a crash may
   * safely lose the write.
   */
  readonly mustSync: boolean;
  /** Requests to the threads that write and apply; empty without `asyncStorageWrites`. */
  readonly storage: readonly StorageRequest[];
}
