import { checkedTime } from "../core/options.ts";
import { StoreError } from "../core/errors.ts";
import { TRANSACTIONS_IN_FLIGHT_MAX } from "../core/limits.ts";
import type { Catalog } from "./catalog.ts";
import { TransactionQueues, type StarvationGuard } from "./contention.ts";
import { encodeEntry, type Entry } from "./formats.ts";
import { findAttachRefusal } from "./leases/rules.ts";
import type { LogCall } from "./log-call.ts";
import type { StoreClock } from "./options.ts";
import type { PendingRows } from "./pending-rows.ts";
import type { Quota } from "./quota.ts";
import type { ReleaseCheck } from "./release-check.ts";
import { type TransactionRun, runTransaction, type TransactionFunction } from "./run.ts";
import type { ObjectState } from "./state.ts";
import type { TransactionResult } from "./store.ts";

/** Dependencies of {@link TransactionRunner}. */
export interface TransactionRunnerDependencies {
  readonly catalog: Catalog;
  readonly state: ObjectState;
  readonly clock: StoreClock;
  readonly starvationGuard: StarvationGuard;
  readonly pendingRows: PendingRows;
  readonly quota: Quota;
  readonly releaseCheck: ReleaseCheck;
}

/**
 * Runs each transaction against this member's state, and retries it until its entry commits without
 * a conflict.
 */
export class TransactionRunner {
  readonly #deps: TransactionRunnerDependencies;
  readonly #queues = new TransactionQueues();
  #pending = 0;
  #isWriting = false;

  constructor(deps: TransactionRunnerDependencies) {
    this.#deps = deps;
  }

  /**
   * Throws inside a transaction, because store calls that bypass `tx` would not be checked for
   * conflicts.
   */
  assertOutside(method: string): void {
    if (this.#isWriting) {
      throw new StoreError("misuse", `${method}() cannot be called inside a transaction: use tx`);
    }
  }

  async update<T>(write: TransactionFunction<T>, call: LogCall): Promise<TransactionResult<T>> {
    this.assertOutside("update");
    if (this.#pending >= TRANSACTIONS_IN_FLIGHT_MAX) {
      throw new StoreError("busy", `${this.#pending} transactions are in flight already`);
    }
    this.#pending += 1;
    let queuePosition;
    try {
      if (this.#mustPrepare()) await this.prepare(call);
      const first = this.#run(write, 1);
      queuePosition = this.#queues.join(first.entry);
      if (queuePosition.ahead.length > 0) await call.waitFor(Promise.all(queuePosition.ahead));
      return await this.#commit(write, first, call);
    } finally {
      this.#pending -= 1;
      queuePosition?.leave();
    }
  }

  /** Waits until the migrated objects are checked. Call it before the user reads them. */
  async prepare(call: LogCall): Promise<void> {
    const { pendingRows, releaseCheck } = this.#deps;
    await pendingRows.wait(call);
    if (releaseCheck.isDue()) await releaseCheck.run(call);
    await pendingRows.wait(call);
  }

  #mustPrepare(): boolean {
    return this.#deps.pendingRows.ended !== undefined || this.#deps.releaseCheck.isDue();
  }

  async #commit<T>(
    write: TransactionFunction<T>,
    first: TransactionRun<T>,
    call: LogCall,
  ): Promise<TransactionResult<T>> {
    const { state, starvationGuard, quota } = this.#deps;
    /** Whether this member has applied all that was committed before the call. */
    let isUpToDate = false;
    for (let run = first, attempt = 1; ;) {
      if (run.paused !== undefined) await call.waitForSchema(run.paused.answered);
      if (attempt > run.entry.attempt || !state.conflicts.isCurrent(run.entry)) {
        if (this.#mustPrepare()) await this.prepare(call);
        run = this.#run(write, attempt);
      } else if (run.paused !== undefined) {
        await this.#deps.pendingRows.wait(call);
        if (state.conflicts.isCurrent(run.entry)) {
          run = this.#runInsideTransaction(run.paused.resume);
        }
      }
      if (run.paused !== undefined) continue;
      const { entry } = run;
      const otherFirst = starvationGuard.backOff(entry);
      const growth = quota.growthOf(entry);
      const refusal = quota.findRefusal(growth) ?? findAttachRefusal(state, entry);
      if (otherFirst !== undefined) {
        await call.waitFor(otherFirst);
      } else if (refusal !== undefined) {
        if (isUpToDate) throw refusal;
        // Another member may have deleted objects.
        await call.read();
        isUpToDate = true;
      } else if (entry.changes.length > 0) {
        const index = await this.#submit(entry, growth, call);
        if (index !== undefined) return settle(run, index);
        isUpToDate = true;
        attempt += 1;
      } else {
        if (isUpToDate || entry.reads.length === 0) return settle(run, state.index);
        // The result or error may be based on stale state. A read-only transaction has no log entry
        // whose conflict would reveal that, so catch up first.
        await call.read();
        isUpToDate = true;
      }
    }
  }

  async #submit(entry: Entry, growth: number, call: LogCall): Promise<number | undefined> {
    const { quota } = this.#deps;
    quota.reservedBytes += growth;
    try {
      const index = await call.submit(encodeEntry(entry));
      this.#checkApplied(entry.base);
      return index;
    } finally {
      quota.reservedBytes -= growth;
    }
  }

  #run<T>(write: TransactionFunction<T>, attempt: number): TransactionRun<T> {
    const { catalog, state, clock } = this.#deps;
    const nowMs = checkedTime(clock.now());
    return this.#runInsideTransaction(() =>
      runTransaction(write, { catalog, committed: state, attempt, nowMs }),
    );
  }

  #runInsideTransaction<T>(run: () => TransactionRun<T>): TransactionRun<T> {
    this.#isWriting = true;
    try {
      return run();
    } finally {
      this.#isWriting = false;
    }
  }

  #checkApplied(base: number): void {
    if (this.#deps.state.index > base) return;
    throw new StoreError(
      "unknown-outcome",
      "the log took the transaction, but did not apply it to this store: connect each store to the log whose state machine it is",
    );
  }
}

function settle<T>({ outcome }: TransactionRun<T>, index: number): TransactionResult<T> {
  if ("error" in outcome) throw outcome.error;
  return { result: outcome.result, index };
}
