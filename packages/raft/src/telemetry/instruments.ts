import type { RaftLogger } from "../logger.ts";
import type { Metrics } from "../metrics.ts";
import { notify } from "../guards/observers.ts";

/**
 * Buckets for durations: a fast disk syncs in some 100 µs, and above 5 s it counts as stalled by
 * default.
 */
const SECONDS_BUCKETS: readonly number[] = [
  0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5,
  10,
];

/** Buckets for the entries of one write, up to the default limit of pending proposals. */
const ENTRIES_BUCKETS: readonly number[] = [1, 4, 16, 64, 256, 1_024, 4_096, 16_384];

/**
 * Buckets for the bytes of one write: from 256 B to 16 MiB, which is a few of the largest
 * proposals.
 */
const BYTES_BUCKETS: readonly number[] = [
  256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216,
];

/** Help texts by name. The last word of a name selects the buckets. */
const HISTOGRAMS = {
  raft_proposal_commit_seconds: "Time from a proposal until it is committed",
  raft_proposal_result_seconds: "Time from a proposal until it is applied on this node",
  raft_apply_seconds: "Duration of one call of the state machine's apply",
  raft_sync_seconds: "Time from the request of a write until it is durable",
  raft_append_entries: "Entries in one write to the log",
  raft_append_bytes: "Bytes of the entries in one write to the log",
};

/** Help texts by name. */
const COUNTERS = {
  raft_elections_started_total: "Elections that this node started as a candidate",
  raft_leaderships_won_total: "How often this node became the leader",
  raft_leaderships_lost_total: "How often this node stopped being the leader",
  raft_leader_changes_total: "How often this node learned of a new leader, including itself",
  raft_snapshots_taken_total: "Snapshots of this node's own state",
  raft_snapshots_sent_total: "Snapshots sent to peers",
  raft_snapshot_sent_bytes_total: "Bytes of snapshots sent to peers",
  raft_snapshots_received_total: "Snapshots received from peers",
  raft_snapshot_received_bytes_total: "Bytes of snapshots received from peers",
};

/** For each histogram and counter, the function that records a value. */
export type Instruments = Readonly<
  Record<keyof typeof HISTOGRAMS | keyof typeof COUNTERS, (value: number) => void>
>;

/**
 * Registers all counters and histograms. If one throws later, the first error is logged and all are
 * ignored.
 */
export function createInstruments(metrics: Metrics, logger: RaftLogger): Instruments {
  const instruments: Record<string, (value: number) => void> = {};
  const add = (name: string, record: (value: number) => void): void => {
    let hasThrown = false;
    const onError = (error: unknown): void => {
      if (!hasThrown) logger.warn("a metric threw an error", { name, error });
      hasThrown = true;
    };
    instruments[name] = (value) => notify(record, value, onError);
  };
  for (const [name, help] of Object.entries(HISTOGRAMS)) {
    const histogram = metrics.histogram(name, help, bucketsOf(name));
    add(name, (value) => histogram.observe(value));
  }
  for (const [name, help] of Object.entries(COUNTERS)) {
    const counter = metrics.counter(name, help);
    add(name, (by) => counter.add(by));
  }
  return instruments as Instruments;
}

function bucketsOf(name: string): readonly number[] {
  if (name.endsWith("_seconds")) return SECONDS_BUCKETS;
  return name.endsWith("_bytes") ? BYTES_BUCKETS : ENTRIES_BUCKETS;
}
