import { type Entry, logIndex, nodeId, term } from "@waggle/raft-core";
import type { RaftStore } from "../store.ts";

/** Options of the append benchmark. */
export interface AppendBenchOptions {
  /** Entries per append. Each append is awaited before the next. */
  readonly entriesPerAppend: number;
  /** Data size of an entry in bytes. */
  readonly entryBytes: number;
  readonly durationMs: number;
  /** A clock in milliseconds with fractions, for example `performance.now`. */
  readonly nowMs: () => number;
}

/** The result of the append benchmark. */
export interface AppendBenchResult {
  /** Counts only the time of the appends, not of creating the entries. */
  readonly appendsPerSecond: number;
  readonly entriesPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/**
 * Appends to a store durably, one append after the other, for the given time. Continues the
 * existing log.
 */
export async function benchAppends(
  store: RaftStore,
  first: number,
  options: AppendBenchOptions,
): Promise<AppendBenchResult & { readonly next: number }> {
  const { entriesPerAppend, entryBytes, durationMs, nowMs } = options;
  const data = new Uint8Array(entryBytes).fill(0x5a);
  const latencies: number[] = [];
  let next = first;
  let tookMs = 0;
  while (tookMs < durationMs) {
    const entries = entriesFrom(next, entriesPerAppend, data);
    next += entriesPerAppend;
    const hardState = { term: term(1), vote: nodeId(1), commit: logIndex(next - 1) };
    const begunAt = nowMs();
    await store.append({ entries, hardState, sync: true });
    const latencyMs = nowMs() - begunAt;
    latencies.push(latencyMs);
    tookMs += latencyMs;
  }
  latencies.sort((left, right) => left - right);
  const appendsPerSecond = (latencies.length * 1_000) / tookMs;
  return {
    appendsPerSecond,
    entriesPerSecond: appendsPerSecond * entriesPerAppend,
    p50Ms: latencies[Math.floor(latencies.length * 0.5)] ?? 0,
    p99Ms: latencies[Math.floor(latencies.length * 0.99)] ?? 0,
    next,
  };
}

/** Fills a store with entries of this total size, to measure how long it takes to open it again. */
export async function fillStore(
  store: RaftStore,
  options: { readonly bytes: number; readonly entryBytes: number },
): Promise<void> {
  const { bytes, entryBytes } = options;
  const data = new Uint8Array(entryBytes).fill(0x5a);
  const perAppend = Math.max(1, Math.floor(FILL_APPEND_BYTES / entryBytes));
  let next = 1;
  while (next * entryBytes < bytes) {
    await store.append({ entries: entriesFrom(next, perAppend, data), sync: false });
    next += perAppend;
  }
}

const FILL_APPEND_BYTES = 65_536;

function entriesFrom(first: number, count: number, data: Uint8Array): readonly Entry[] {
  const entries: Entry[] = [];
  for (let at = 0; at < count; at += 1) {
    entries.push({ kind: "normal", term: term(1), index: logIndex(first + at), data });
  }
  return entries;
}
