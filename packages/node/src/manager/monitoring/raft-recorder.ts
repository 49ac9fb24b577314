import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { RaftJson, SeriesJson } from "@waggle/engine-api";
import type { RaftNode, SnapshotDiagnostics } from "@waggle/raft";
import type { SwarmStore } from "@waggle/swarm-state";
import { MetricsRegistry } from "../../base/metrics-registry.ts";
import { LATENCY_POINTS, LATENCY_STEP_MS, LEADER_HISTORY_MAX } from "../limits.ts";

interface Point {
  /** Unix time divided by the length of a step. */
  readonly step: number;
  count: number;
  sumMs: number;
  maxMs: number;
}

/** Mean and maximum of a duration for each step of the last hour. Times are Unix milliseconds. */
export class LatencySeries {
  readonly #points = Array.from<Point | undefined>({ length: LATENCY_POINTS });

  add(durationMs: number, nowMs: number): void {
    const step = Math.floor(nowMs / LATENCY_STEP_MS);
    const point = this.#at(step) ?? { step, count: 0, sumMs: 0, maxMs: 0 };
    this.#points[step % LATENCY_POINTS] = point;
    point.count += 1;
    point.sumMs += durationMs;
    point.maxMs = Math.max(point.maxMs, durationMs);
  }

  read(nowMs: number): SeriesJson {
    const first = seriesStartMs(nowMs) / LATENCY_STEP_MS;
    const points = this.#points.map((_, at) => this.#at(first + at));
    const values = (read: (point: Point) => number): (number | null)[] =>
      points.map((point) => (point === undefined ? null : Math.round(read(point) * 1_000) / 1_000));
    return { Mean: values(({ sumMs, count }) => sumMs / count), Max: values(({ maxMs }) => maxMs) };
  }

  #at(step: number): Point | undefined {
    const point = this.#points[step % LATENCY_POINTS];
    return point?.step === step ? point : undefined;
  }
}

/** The start of the first point. The last one contains `nowMs`. */
export function seriesStartMs(nowMs: number): number {
  return (Math.floor(nowMs / LATENCY_STEP_MS) - LATENCY_POINTS + 1) * LATENCY_STEP_MS;
}

const SNAPSHOT_CHANNEL = "waggle:raft:snapshot";

/** Keeps the recent history of this manager's Raft node. */
export class RaftRecorder {
  readonly #commit = new LatencySeries();
  readonly #apply = new LatencySeries();
  readonly #sync = new LatencySeries();
  readonly #leaders: { readonly term: number; readonly raftId: number; readonly atMs: number }[] =
    [];
  readonly #now: () => number;
  #snapshotIndex = 0;

  /** For the Raft node. */
  readonly metrics = new MetricsRegistry({
    raft_proposal_commit_seconds: (seconds) => this.#commit.add(seconds * 1_000, this.#now()),
    raft_apply_seconds: (seconds) => this.#apply.add(seconds * 1_000, this.#now()),
    raft_sync_seconds: (seconds) => this.#sync.add(seconds * 1_000, this.#now()),
  });

  /** Create it before the Raft node, which restores the store. */
  constructor(store: Pick<SwarmStore, "subscribe">, now: () => number) {
    this.#now = now;
    store.subscribe(({ restored, index }) => {
      if (restored) this.#snapshotIndex = index;
    });
  }

  /** Records the events of a Raft node. Returns an unsubscribe function. */
  follow(raft: Pick<RaftNode, "id" | "status" | "subscribe">): () => void {
    const { leader, core } = raft.status();
    this.#sawLeader(core.term, leader);
    raft.subscribe((event) => {
      if (event.type === "role") this.#sawLeader(event.term, event.leader);
    });
    return RaftRecorder.#followSnapshots(new WeakRef(this), raft.id);
  }

  /**
   * Records snapshots through a weak reference. The diagnostics channel is global, and must not
   * keep a node in memory that is never stopped, as in a simulation.
   */
  static #followSnapshots(weak: WeakRef<RaftRecorder>, raftId: number): () => void {
    const stop = (): void => void unsubscribe(SNAPSHOT_CHANNEL, onSnapshot);
    const onSnapshot = (message: unknown): void => {
      const snapshot = message as SnapshotDiagnostics;
      const recorder = weak.deref();
      if (recorder === undefined) stop();
      else if (snapshot.node === raftId && snapshot.type === "taken") {
        recorder.#snapshotIndex = snapshot.index;
      }
    };
    subscribe(SNAPSHOT_CHANNEL, onSnapshot);
    return stop;
  }

  report(raft: Pick<RaftNode, "status">, nodeIdOf: (raftId: number) => string): RaftJson {
    const { id, core, applied, snapshotTransfers } = raft.status();
    const nowMs = this.#now();
    return {
      Role: core.role,
      Learner: core.confState.learners.includes(id),
      Term: core.term,
      LastIndex: core.lastIndex,
      CommitIndex: core.commit,
      AppliedIndex: applied,
      Snapshots: {
        Index: this.#snapshotIndex,
        Taken: this.metrics.total("raft_snapshots_taken_total"),
        Sent: this.metrics.total("raft_snapshots_sent_total"),
        Received: this.metrics.total("raft_snapshots_received_total"),
        InProgress: snapshotTransfers.map(({ direction, byteLength, doneBytes }) => ({
          Direction: direction,
          Bytes: byteLength,
          DoneBytes: doneBytes,
        })),
      },
      Terms: this.#leaders.map(({ term, raftId, atMs }) => ({
        Term: term,
        Leader: nodeIdOf(raftId),
        At: atMs,
      })),
      Latency: {
        Start: seriesStartMs(nowMs),
        Step: LATENCY_STEP_MS,
        Commit: this.#commit.read(nowMs),
        Apply: this.#apply.read(nowMs),
        Sync: this.#sync.read(nowMs),
      },
    };
  }

  #sawLeader(term: number, raftId: number | undefined): void {
    if (raftId === undefined || this.#leaders.at(-1)?.term === term) return;
    if (this.#leaders.length === LEADER_HISTORY_MAX) this.#leaders.shift();
    this.#leaders.push({ term, raftId, atMs: this.#now() });
  }
}
