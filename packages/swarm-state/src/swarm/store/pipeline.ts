import { equalBytes } from "../../helpers/bytes.ts";
import { describeValue, isRefusal } from "../../helpers/values.ts";
import { type Attribution, encodeEntry, eventCount, type LogEntry } from "./codec/entry.ts";
import { compactChange } from "./codec/logged-change.ts";
import type { LoggedChange } from "./codec/logged-change.ts";
import type { SwarmPosition } from "./codec/swarm-model.ts";
import type { CommittedState } from "../../core/committed.ts";
import { checkedTime } from "../../core/options.ts";
import { StoreError } from "../../core/errors.ts";
import { SpeculativeState } from "./speculative-state.ts";
import type { SwarmObject } from "../objects/object.ts";
import type { ResolvedOptions } from "./options.ts";
import type { Change, Transaction } from "./store.ts";
import { OpenTransaction } from "./transaction.ts";

/** The committed state that transactions are built on. */
export type CommittedSwarmState = Readonly<CommittedState<SwarmObject, SwarmPosition>> &
  SwarmPosition;

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: StoreError) => void;
}

/** A transaction that was proposed but not yet applied. */
interface InFlightTransaction {
  readonly token: number;
  readonly entry: LogEntry;
  readonly data: Uint8Array;
  readonly changes: readonly Change[];
  /**
   * The transaction's own caller, and callers that read its changes without writing. Emptied when
   * they are settled.
   */
  readonly waiters: Waiter[];
  /**
   * The proposer does not know whether the entry is in the log. Its changes stay in the speculative
   * state, since it may be.
   */
  unknown: boolean;
}

/**
 * Tracks transactions from their start until their entries are applied.
 *
 * Each entry names the entry that it was built on (`after`), and takes effect only directly after
 * it. So if one entry is lost, every manager also ignores the entries built on it, even those
 * already in the log. The pipeline only has to detect this and reject the callers' promises.
 */
export class Pipeline {
  readonly #options: ResolvedOptions;
  readonly #committed: CommittedSwarmState;
  readonly #speculative: SpeculativeState;
  /** By token, in the order of proposal. */
  readonly #inFlight = new Map<number, InFlightTransaction>();
  /** The last transaction in `#inFlight`. */
  #newest: InFlightTransaction | undefined;
  #inFlightBytes = 0;
  #leading = false;
  #writing = false;
  /** The last token used. Tokens always increase, even if the clock goes back. */
  #token = 0;
  /** The last timestamp used. */
  #nowMs = -Infinity;

  constructor(options: ResolvedOptions, committed: CommittedSwarmState) {
    this.#options = options;
    this.#committed = committed;
    this.#speculative = new SpeculativeState(committed.tables);
  }

  startLeading(): void {
    this.#leading = true;
  }

  stopLeading(): void {
    this.#leading = false;
    this.abandon("leadership was lost with the transaction in flight");
  }

  /** Rejects all transactions in flight with `unknown-outcome` and clears the speculative state. */
  abandon(reason: string): void {
    this.#discard([...this.#inFlight.values()], () => new StoreError("unknown-outcome", reason));
  }

  /**
   * Runs a transaction on the speculative state and proposes it. If `write` throws, rethrows the
   * error; nothing changed.
   */
  run<T>(write: (tx: Transaction) => T): Promise<T> {
    this.#admit();
    const token = Math.max(
      this.#token + 1,
      this.#committed.lineage + 1,
      Math.floor(checkedTime(this.#options.now())),
    );
    const { result, changes, attribution } = this.#write(write, token);
    const events = eventCount({ changes, ...attribution });
    const last = this.#newest;
    if (events === 0) return this.#waitFor(last, result);
    if (changes.length > this.#options.transactionChangesMax) {
      throw new StoreError(
        "too-large",
        `the transaction has ${changes.length} changes, more than ${this.#options.transactionChangesMax}`,
      );
    }
    const after = last?.token ?? this.#committed.lineage;
    const beforeUs = last?.entry.timeUs ?? this.#committed.timeUs;
    const timeUs = Math.max(Math.floor(this.#nowMs * 1_000), beforeUs) + events;
    const entry = { token, after, timeUs, ...attribution, changes: this.#describe(changes) };
    const data = encodeEntry(entry, this.#options.transactionBytesMax);
    this.#token = token;
    const written: InFlightTransaction = {
      token,
      entry,
      data,
      changes,
      waiters: [],
      unknown: false,
    };
    this.#inFlight.set(token, written);
    this.#newest = written;
    this.#inFlightBytes += data.length;
    this.#speculative.add(token, changes);
    const done = this.#waitFor(written, result);
    void this.#propose(written);
    return done;
  }

  /**
   * Returns the entry in `data` if it is the oldest one in flight. It need not be decoded and
   * checked again, and the new objects share their unchanged parts with earlier versions.
   */
  ownEntry(data: Uint8Array): LogEntry | undefined {
    for (const oldest of this.#inFlight.values()) {
      return equalBytes(oldest.data, data) ? oldest.entry : undefined;
    }
    return undefined;
  }

  /** Settles the transaction of an applied entry. `effective` is false if the entry was ignored. */
  applied(applied: LogEntry, data: Uint8Array, effective: boolean): void {
    const entry = this.#inFlight.get(applied.token);
    if (entry !== undefined && (entry.entry === applied || equalBytes(entry.data, data))) {
      if (effective) this.#settle(entry);
      else this.#void(entry);
    } else if (effective && this.#inFlight.size > 0) {
      this.#discard([...this.#inFlight.values()], superseded);
    }
  }

  #admit(): void {
    if (this.#writing) {
      throw new StoreError("misuse", "update() cannot be called inside a transaction");
    }
    if (!this.#leading) throw new StoreError("not-leader", "this node is not the leader");
    const { transactionsInFlightMax, inFlightBytesMax } = this.#options;
    if (this.#inFlight.size >= transactionsInFlightMax || this.#inFlightBytes >= inFlightBytesMax) {
      throw new StoreError("busy", `${this.#inFlight.size} transactions are in flight already`);
    }
  }

  #write<T>(
    write: (tx: Transaction) => T,
    token: number,
  ): {
    readonly result: T;
    readonly changes: readonly Change[];
    readonly attribution: Attribution;
  } {
    // Clocks of managers differ. A later write must not have an earlier time, or planners would mix
    // up old and new tasks.
    const nowMs = Math.max(
      checkedTime(this.#options.now()),
      this.#nowMs,
      this.#committed.writtenAtMs,
    );
    this.#nowMs = nowMs;
    const tx = new OpenTransaction({
      below: this.#speculative.tables,
      index: this.#committed.index,
      nowMs,
      provisionalVersion: -token,
    });
    this.#writing = true;
    try {
      const { result, changes } = tx.run(write);
      return { result, changes, attribution: tx.attribution };
    } finally {
      this.#writing = false;
    }
  }

  /** The changes as they are logged, relative to the state before them. */
  #describe(changes: readonly Change[]): readonly LoggedChange[] {
    const { tables } = this.#speculative;
    return changes.map((change) => compactChange(change, tables));
  }

  #waitFor<T>(entry: InFlightTransaction | undefined, result: T): Promise<T> {
    if (entry === undefined) return Promise.resolve(result);
    if (entry.unknown) {
      throw new StoreError(
        "unknown-outcome",
        "the transaction read changes that may not be in the log",
      );
    }
    return new Promise<T>((resolve, reject) => {
      entry.waiters.push({ resolve: () => resolve(result), reject });
    });
  }

  async #propose(entry: InFlightTransaction): Promise<void> {
    try {
      const index = await this.#options.proposer.propose(entry.data);
      if (typeof index !== "number") {
        this.#markUnknown(entry, `propose() must resolve to an index, not ${describeValue(index)}`);
      }
      // An applied entry has left the pipeline already. If this one has not, a snapshot that
      // includes it was restored.
      if (index <= this.#committed.index) {
        this.#markUnknown(
          entry,
          "a snapshot replaced the state while the transaction was in flight",
        );
      }
    } catch (cause) {
      if (isRefusal(cause)) this.#refused(entry, cause);
      else {
        this.#markUnknown(
          entry,
          "the log could not say whether the transaction was committed",
          cause,
        );
      }
    }
  }

  #refused(entry: InFlightTransaction, cause: unknown): void {
    if (this.#inFlight.get(entry.token) !== entry) return;
    this.#discard(
      this.#from(entry),
      () => new StoreError("not-leader", "the log refused the transaction", { cause }),
    );
  }

  #markUnknown(entry: InFlightTransaction, message: string, cause?: unknown): void {
    if (this.#inFlight.get(entry.token) !== entry || entry.unknown) return;
    entry.unknown = true;
    this.#reject(entry, () => new StoreError("unknown-outcome", message, { cause }));
  }

  /**
   * The entry was committed but ignored. Earlier entries with unknown outcome are therefore known
   * to be lost.
   */
  #void(entry: InFlightTransaction): void {
    const later = this.#from(entry);
    const lost = [...this.#inFlight.values()].filter(
      (other) => other.token < entry.token && other.unknown,
    );
    this.#discard([...lost, ...later], superseded);
  }

  #settle(entry: InFlightTransaction): void {
    this.#inFlight.delete(entry.token);
    if (this.#newest === entry) this.#newest = undefined;
    this.#inFlightBytes -= entry.data.length;
    this.#speculative.release(entry.token, entry.changes);
    for (const waiter of entry.waiters.splice(0)) waiter.resolve();
  }

  /**
   * Removes transactions from the pipeline, rebuilds the speculative state from the others, and
   * rejects their promises.
   */
  #discard(entries: readonly InFlightTransaction[], error: () => StoreError): void {
    for (const entry of entries) {
      if (this.#inFlight.delete(entry.token)) this.#inFlightBytes -= entry.data.length;
    }
    this.#speculative.clear();
    this.#newest = undefined;
    for (const entry of this.#inFlight.values()) {
      this.#speculative.add(entry.token, entry.changes);
      this.#newest = entry;
    }
    for (const entry of entries) this.#reject(entry, error);
  }

  #reject(entry: InFlightTransaction, error: () => StoreError): void {
    for (const waiter of entry.waiters.splice(0)) waiter.reject(error());
  }

  /** The transaction and all later ones, which were built on it. */
  #from(entry: InFlightTransaction): InFlightTransaction[] {
    return [...this.#inFlight.values()].filter((other) => other.token >= entry.token);
  }
}

function superseded(): StoreError {
  return new StoreError(
    "superseded",
    "another entry, which the transaction had not seen, was committed first: retry",
  );
}
