import type { StoredState } from "../store.ts";
import { MEMORY_BYTES_MAX_DEFAULT } from "../limits.ts";
import { invalid } from "../errors.ts";

/** Options of {@link createMemoryStore}. */
export interface MemoryStoreOptions {
  /**
   * Maximum size of entries and snapshot together. Above it, calls are refused with `disk-full`.
   * Default 1 GiB.
   */
  readonly bytesMax?: number;
  /**
   * Initial content, for example `initial()` of an earlier store. With it, the store has no methods
   * for metadata. Default: empty.
   */
  readonly initial?: StoredState;
  /** Data of the snapshot in `initial`. Default: none. */
  readonly initialSnapshot?: Uint8Array;
  /**
   * Awaited before each append takes effect, to simulate latency or errors. If it throws, the store
   * fails permanently, as after a failed sync. Default: nothing.
   */
  readonly beforeAppend?: () => Promise<void> | void;
}

/** @throws RaftStoreError `invalid-argument`. */
export function memoryBytesMax(options: MemoryStoreOptions): number {
  const bytesMax = options.bytesMax ?? MEMORY_BYTES_MAX_DEFAULT;
  if (!Number.isSafeInteger(bytesMax) || bytesMax < 1) {
    throw invalid(`bytesMax is ${bytesMax}`);
  }
  if (options.initialSnapshot !== undefined && options.initial?.snapshot === undefined) {
    throw invalid("initialSnapshot needs initial.snapshot");
  }
  return bytesMax;
}
