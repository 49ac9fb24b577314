import type { Clock } from "../clock.ts";
import type { Entry, LogIndex, NodeId, Role, StorageAppend } from "@waggle/raft-core";
import type { RaftLogger } from "../logger.ts";
import type { Metrics } from "../metrics.ts";
import type { RaftNodeEvent } from "../events.ts";
import { channels } from "../diagnostics.ts";
import { createInstruments, type Instruments } from "./instruments.ts";
import { SnapshotTransfers } from "./snapshot-transfers.ts";

/** Dependencies of the recorder. */
export interface RecorderDependencies {
  readonly id: NodeId;
  readonly clock: Pick<Clock, "now">;
  readonly logger: RaftLogger;
}

/** A completed write to the store. */
export interface AppendRecord {
  readonly request: StorageAppend;
  readonly sync: boolean;
  readonly bytes: number;
  readonly askedMs: number;
}

/**
 * Records events of the node as metrics and diagnostics messages. Without metrics and subscribers,
 * it neither reads the clock nor allocates memory per proposal.
 */
export class Recorder {
  readonly transfers: SnapshotTransfers;
  readonly #node: NodeId;
  readonly #clock: Pick<Clock, "now">;
  readonly #instruments: Instruments | undefined;
  #role: Role = "follower";
  #leader: NodeId | undefined;

  constructor({ id, clock, logger }: RecorderDependencies, metrics: Metrics | undefined) {
    this.#node = id;
    this.#clock = clock;
    this.#instruments = metrics === undefined ? undefined : createInstruments(metrics, logger);
    this.transfers = new SnapshotTransfers(id, this.#instruments);
  }

  /** Whether commit times of proposals are measured. */
  get isMeasuring(): boolean {
    return this.#instruments !== undefined;
  }

  /** Records a proposal and returns its start time; 0 if nothing is measured. */
  proposed(): number {
    return this.#instruments === undefined ? 0 : this.#clock.now();
  }

  /** Records that the group has committed a proposal of this node. */
  committed(proposedMs: number): void {
    this.#instruments?.raft_proposal_commit_seconds(this.#secondsSince(proposedMs));
  }

  /** Records that a proposal was applied and has a result. */
  answered(proposedMs: number): void {
    this.#instruments?.raft_proposal_result_seconds(this.#secondsSince(proposedMs));
  }

  /** Records a call of the state machine with at least one entry. */
  applied(entries: readonly Entry[], startedMs: number): void {
    this.#instruments?.raft_apply_seconds(this.#secondsSince(startedMs));
    const channel = channels["waggle:raft:apply"];
    const last = entries.at(-1);
    if (!channel.hasSubscribers || last === undefined) return;
    channel.publish({
      node: this.#node,
      index: last.index,
      entries: entries.length,
      bytes: entries.reduce((sum, { data }) => sum + data.byteLength, 0),
      durationMs: this.#clock.now() - startedMs,
    });
  }

  /** Records a completed write to the store. */
  appended({ request, sync, bytes, askedMs }: AppendRecord): void {
    const entries = request.entries.length;
    if (this.#instruments !== undefined) {
      const instruments = this.#instruments;
      if (sync) instruments.raft_sync_seconds(this.#secondsSince(askedMs));
      if (entries > 0) {
        instruments.raft_append_entries(entries);
        instruments.raft_append_bytes(bytes);
      }
      // Count elections by the candidate's vote for itself, which is delivered as a response to the
      // write that persists it.
      const isOwnVote = request.responses.some(
        ({ type, to }) => type === "vote-response" && to === this.#node,
      );
      if (isOwnVote) instruments.raft_elections_started_total(1);
    }
    const channel = channels["waggle:raft:append"];
    if (!channel.hasSubscribers) return;
    const durationMs = this.#clock.now() - askedMs;
    channel.publish({ node: this.#node, entries, bytes, sync, durationMs });
  }

  /** Records a snapshot of this node's own state. */
  snapshotTaken(index: LogIndex, startedMs: number): void {
    this.#instruments?.raft_snapshots_taken_total(1);
    const channel = channels["waggle:raft:snapshot"];
    if (!channel.hasSubscribers) return;
    const durationMs = this.#clock.now() - startedMs;
    channel.publish({ node: this.#node, type: "taken", index, durationMs });
  }

  /** Records an event. Call it for all events, in order. */
  event(event: RaftNodeEvent): void {
    if (event.type === "role") this.#roleChanged(event);
    const channel = channels["waggle:raft:event"];
    if (channel.hasSubscribers) channel.publish({ node: this.#node, event });
  }

  #roleChanged({ role, leader }: RaftNodeEvent & { readonly type: "role" }): void {
    const wasLeading = this.#role === "leader";
    if (role === "leader" && !wasLeading) this.#instruments?.raft_leaderships_won_total(1);
    if (role !== "leader" && wasLeading) this.#instruments?.raft_leaderships_lost_total(1);
    if (leader !== undefined && leader !== this.#leader) {
      this.#instruments?.raft_leader_changes_total(1);
    }
    this.#role = role;
    this.#leader = leader;
  }

  #secondsSince(timeMs: number): number {
    return (this.#clock.now() - timeMs) / 1_000;
  }
}
