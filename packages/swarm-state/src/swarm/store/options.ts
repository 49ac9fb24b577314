import { checkLimit, rejectUnhandled } from "../../core/options.ts";
import {
  TRANSACTION_BYTES_MAX,
  TRANSACTION_CHANGES_MAX,
  TRANSACTIONS_IN_FLIGHT_MAX,
} from "../../core/limits.ts";
import { IN_FLIGHT_BYTES_MAX, WATCH_EVENTS_MAX } from "../limits.ts";
import type { Proposer } from "./store.ts";

/** Options of {@link createSwarmStore}. `proposer` and `now` are required. */
export interface SwarmStoreOptions {
  /** Appends entries to the replicated log. */
  readonly proposer: Proposer;
  /**
   * Returns the time in Unix milliseconds, for `createdAtMs` and `updatedAtMs`. Called only on the
   * leader.
   */
  readonly now: () => number;
  /** @default TRANSACTION_BYTES_MAX (1.5 MiB), which is also the maximum. */
  readonly transactionBytesMax?: number;
  /** @default TRANSACTION_CHANGES_MAX (4 096), which is also the maximum. */
  readonly transactionChangesMax?: number;
  /** @default TRANSACTIONS_IN_FLIGHT_MAX (10 000) */
  readonly transactionsInFlightMax?: number;
  /** @default IN_FLIGHT_BYTES_MAX (64 MiB) */
  readonly inFlightBytesMax?: number;
  /** Events queued for one reader of `watch()`. @default WATCH_EVENTS_MAX (1 024) */
  readonly watchEventsMax?: number;
  /**
   * Called when a listener of `subscribe` throws. The store and other listeners continue. By
   * default the error becomes an unhandled rejection.
   */
  readonly onListenerError?: (error: unknown) => void;
}

/** The options with defaults filled in. */
export type ResolvedOptions = Required<SwarmStoreOptions>;

/**
 * Fills in defaults. Throws StoreError `misuse` if a limit is not a positive integer or exceeds its
 * maximum.
 */
export function resolveOptions(options: SwarmStoreOptions): ResolvedOptions {
  const resolved: ResolvedOptions = {
    proposer: options.proposer,
    now: options.now,
    transactionBytesMax: options.transactionBytesMax ?? TRANSACTION_BYTES_MAX,
    transactionChangesMax: options.transactionChangesMax ?? TRANSACTION_CHANGES_MAX,
    transactionsInFlightMax: options.transactionsInFlightMax ?? TRANSACTIONS_IN_FLIGHT_MAX,
    inFlightBytesMax: options.inFlightBytesMax ?? IN_FLIGHT_BYTES_MAX,
    watchEventsMax: options.watchEventsMax ?? WATCH_EVENTS_MAX,
    onListenerError: options.onListenerError ?? rejectUnhandled,
  };
  checkLimit("transactionBytesMax", resolved.transactionBytesMax, TRANSACTION_BYTES_MAX);
  checkLimit("transactionChangesMax", resolved.transactionChangesMax, TRANSACTION_CHANGES_MAX);
  checkLimit("transactionsInFlightMax", resolved.transactionsInFlightMax);
  checkLimit("inFlightBytesMax", resolved.inFlightBytesMax);
  checkLimit("watchEventsMax", resolved.watchEventsMax);
  return resolved;
}
