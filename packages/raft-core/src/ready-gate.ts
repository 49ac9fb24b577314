import { proposeAutoLeave } from "./consensus/propose.ts";
import type { CoreState } from "./consensus/state.ts";
import { stepMessage } from "./consensus/step.ts";
import type { Entry, HardState, Snapshot } from "./entry.ts";
import { RaftError } from "./errors.ts";
import {
  APPEND_THREAD,
  APPLY_THREAD,
  type LogIndex,
  NO_NODE,
  type NodeId,
  type Term,
} from "./ids.ts";
import { encodedBytesOf, entriesBytes } from "./log/entry-size.ts";
import { EMPTY_PAGE, type EntryPage } from "./log/raft-log.ts";
import type { Message } from "./messages.ts";
import type { Ready, SoftState } from "./ready.ts";
import type { LocalMessage, StorageAppendResponse, StorageRequest } from "./storage-messages.ts";

/** The work from the last Ready that `advance()` has not yet acknowledged. */
interface InFlight {
  readonly toSelf: readonly Message[];
  /** The last entry to write. */
  readonly written: Entry | undefined;
  readonly snapshot: Snapshot | undefined;
  readonly committed: EntryPage;
}

/** Returns effects one batch at a time, and handles the reports that they are done. */
export class ReadyGate {
  readonly #state: CoreState;
  #soft: SoftState;
  #hard: HardState;
  #inFlight: InFlight | undefined = undefined;
  /** Unanswered apply requests; only with asynchronous writes. */
  #applying = 0;

  /**
   * `stored` is the hard state from the store. If the log starts with a higher commit index, the
   * first Ready contains it.
   */
  constructor(state: CoreState, stored: HardState | undefined) {
    this.#state = state;
    this.#soft = { leader: NO_NODE, role: "follower" };
    this.#hard = stored ?? { term: 0 as Term, vote: 0 as NodeId, commit: 0 as LogIndex };
  }

  hasReady(): boolean {
    if (this.#inFlight !== undefined) return false;
    const { log, outbox, readStates } = this.#state;
    return (
      this.#softChanged() ||
      this.#hardChanged() ||
      log.unstable.unwrittenSnapshot !== undefined ||
      log.hasUnwritten ||
      this.#mayApply() ||
      readStates.length > 0 ||
      outbox.messages.length + outbox.afterPersist.length > 0
    );
  }

  ready(): Ready {
    if (this.#inFlight !== undefined) {
      throw new RaftError({ code: "out-of-turn" }, "ready() before advance() for the last one");
    }
    const { leader, role, term, vote, log, options, outbox, readStates } = this.#state;
    const { asyncStorageWrites } = options;
    const committed = this.#mayApply() ? log.nextCommitted() : EMPTY_PAGE;
    const after = asyncStorageWrites ? NOTHING_AFTER : splitAfterPersist(this.#state);
    const entries = log.unwritten();
    const snapshot = log.unstable.unwrittenSnapshot;
    const effects: Ready = {
      softState: this.#softChanged() ? { leader, role } : undefined,
      hardState: this.#hardChanged() ? { term, vote, commit: log.committed } : undefined,
      entries,
      snapshot,
      committedEntries: committed.entries,
      messages: outbox.messages,
      messagesAfterPersist: after.toPeers,
      readStates,
      mustSync: entries.length > 0 || snapshot !== undefined || this.#voteChanged(),
      storage: [],
    };
    const ready = asyncStorageWrites
      ? { ...effects, storage: storageRequests(this.#state, effects) }
      : effects;
    this.#accept(ready, committed, after.toSelf);
    return ready;
  }

  /**
   * Whether committed entries can be returned for applying. False while a snapshot is being
   * installed, so that entries from before and after it do not mix.
   */
  #mayApply(): boolean {
    return this.#state.supersededConfiguration === undefined && this.#state.log.hasNextCommitted;
  }

  #accept(ready: Ready, committed: EntryPage, toSelf: readonly Message[]): void {
    const state = this.#state;
    const { log, outbox } = state;
    const lastCommitted = committed.entries.at(-1);
    this.#soft = ready.softState ?? this.#soft;
    this.#hard = ready.hardState ?? this.#hard;
    if (lastCommitted !== undefined) log.applyingTo(lastCommitted.index, committed.bytes);
    if (state.options.asyncStorageWrites) {
      if (lastCommitted !== undefined) this.#applying += 1;
    } else {
      this.#inFlight = {
        toSelf,
        written: ready.entries.at(-1),
        snapshot: ready.snapshot,
        committed,
      };
    }
    outbox.messages = [];
    outbox.afterPersist = [];
    outbox.waitingAppends.clear();
    state.readStates = [];
    log.unstable.writing(log.lastIndex);
  }

  advance(): void {
    const done = this.#inFlight;
    if (done === undefined) throw new RaftError({ code: "out-of-turn" }, this.#whyNoAdvance());
    this.#inFlight = undefined;
    // Handle this node's own acknowledgement before its entries are marked durable, so that it
    // counts like that of any peer.
    for (const message of done.toSelf) stepMessage(this.#state, message);
    if (done.written !== undefined) {
      this.#state.log.durableTo(done.written.index, done.written.term);
    }
    this.#installed(done.snapshot);
    this.#applied(done.committed);
  }

  #whyNoAdvance(): string {
    return this.#state.options.asyncStorageWrites
      ? "advance() has no part in asynchronous writes: use stepLocal()"
      : "advance() without a ready() before it";
  }

  stepLocal(message: LocalMessage): void {
    const { id, options } = this.#state;
    if (!options.asyncStorageWrites || message.to !== id) {
      throw new RaftError(
        { code: "invalid-argument" },
        `no ${message.type} is due on ${id}: it names ${message.to}, asyncStorageWrites is ${options.asyncStorageWrites}`,
      );
    }
    switch (message.type) {
      case "storage-append-response":
        this.#written(message);
        return;
      case "storage-apply-response":
        this.#applying -= 1;
        this.#applied({ entries: message.entries, bytes: encodedBytesOf(message.entries) });
        this.#endSuperseded();
        return;
      default:
        if (message.from !== id) {
          throw new RaftError(
            { code: "invalid-argument" },
            `a ${message.type} of ${message.from}, which is another node: use step()`,
          );
        }
        stepMessage(this.#state, message);
    }
  }

  #written({ term: messageTerm, index, logTerm, snapshot }: StorageAppendResponse): void {
    const { log, options, term } = this.#state;
    if (index !== 0) {
      // A write requested since then may replace these entries. Even the same entries may have been
      // replaced and written again, so a response to an earlier term's request proves nothing.
      if (messageTerm < term) options.trace?.({ type: "earlier-write", term, messageTerm });
      else log.durableTo(index, logTerm);
    }
    this.#installed(snapshot);
  }

  #installed(snapshot: Snapshot | undefined): void {
    if (snapshot !== undefined) this.#state.log.snapshotInstalled(snapshot.metadata);
    this.#endSuperseded();
  }

  #endSuperseded(): void {
    if (this.#state.log.unstable.snapshot === undefined && this.#applying === 0) {
      this.#state.supersededConfiguration = undefined;
    }
  }

  #applied({ entries, bytes }: EntryPage): void {
    const state = this.#state;
    const last = entries.at(-1);
    if (last === undefined) return;
    state.log.appliedTo(last.index, bytes);
    if (state.uncommittedBytes > 0) {
      state.uncommittedBytes = Math.max(0, state.uncommittedBytes - entriesBytes(entries));
    }
    proposeAutoLeave(state);
  }

  #softChanged(): boolean {
    const { leader, role } = this.#state;
    return leader !== this.#soft.leader || role !== this.#soft.role;
  }

  #hardChanged(): boolean {
    return this.#voteChanged() || this.#state.log.committed !== this.#hard.commit;
  }

  #voteChanged(): boolean {
    const { term, vote } = this.#state;
    return term !== this.#hard.term || vote !== this.#hard.vote;
  }
}

/** Messages to send after the write: this node's responses to itself, and those to its peers. */
interface AfterPersist {
  readonly toSelf: readonly Message[];
  readonly toPeers: readonly Message[];
}

const NOTHING_AFTER: AfterPersist = { toSelf: [], toPeers: [] };

function splitAfterPersist({ id, outbox }: CoreState): AfterPersist {
  const { afterPersist } = outbox;
  const toSelf = afterPersist.filter(({ to }) => to === id);
  // A leader answers only itself and a follower only its leader, so the list rarely needs
  // splitting.
  if (toSelf.length === 0) return { toSelf, toPeers: afterPersist };
  return { toSelf, toPeers: afterPersist.filter(({ to }) => to !== id) };
}

/** Converts a Ready into requests to the threads that write and apply. */
function storageRequests(state: CoreState, ready: Ready): readonly StorageRequest[] {
  const { hardState, entries, snapshot, committedEntries } = ready;
  const { afterPersist } = state.outbox;
  const from = state.id;
  const requests: StorageRequest[] = [];
  const writes = hardState !== undefined || entries.length > 0 || snapshot !== undefined;
  if (writes || afterPersist.length > 0) {
    const responses: (Message | StorageAppendResponse)[] = [...afterPersist];
    // While anything is not durable, every request asks for this response: earlier ones may arrive
    // too late to count.
    if (state.log.unstableCount > 0 || snapshot !== undefined) {
      responses.push(appendResponse(state, snapshot));
    }
    const to = APPEND_THREAD;
    requests.push({ type: "storage-append", from, to, hardState, entries, snapshot, responses });
  }
  if (committedEntries.length > 0) {
    const to = APPLY_THREAD;
    const response = { type: "storage-apply-response", from: to, to: from } as const;
    const responses = [{ ...response, entries: committedEntries }];
    requests.push({ type: "storage-apply", from, to, entries: committedEntries, responses });
  }
  return requests;
}

function appendResponse(state: CoreState, snapshot: Ready["snapshot"]): StorageAppendResponse {
  const { log, id, term } = state;
  const open = log.unstableCount > 0;
  return {
    type: "storage-append-response",
    from: APPEND_THREAD,
    to: id,
    term,
    index: open ? log.lastIndex : (0 as LogIndex),
    logTerm: open ? log.lastTerm : (0 as Term),
    snapshot,
  };
}
