import type { Instruments } from "./instruments.ts";
import type { NodeId } from "@waggle/raft-core";
import { channels, type SnapshotTransfer } from "../diagnostics.ts";

/** Records the progress of one transfer. */
export interface TransferRecord {
  readonly moved: (bytes: number) => void;
  /** Ends the record. Further calls have no effect. */
  readonly end: (outcome: "finished" | "failed") => void;
}

/** The snapshots that this node is sending and receiving. */
export class SnapshotTransfers {
  readonly #node: NodeId;
  readonly #instruments: Instruments | undefined;
  readonly #transfers = new Set<SnapshotTransfer>();

  constructor(node: NodeId, instruments: Instruments | undefined) {
    this.#node = node;
    this.#instruments = instruments;
  }

  /** Copies, in the order in which they started. */
  get inProgress(): readonly SnapshotTransfer[] {
    return [...this.#transfers].map((transfer) => ({ ...transfer }));
  }

  begin(about: SnapshotTransfer): TransferRecord {
    const transfer = { ...about };
    const verb = about.direction === "sending" ? "sent" : "received";
    this.#transfers.add(transfer);
    this.#publish("transfer-started", transfer);
    return {
      moved: (bytes) => {
        transfer.doneBytes += bytes;
        this.#instruments?.[`raft_snapshot_${verb}_bytes_total`](bytes);
      },
      end: (outcome) => {
        if (!this.#transfers.delete(transfer)) return;
        if (outcome === "finished") this.#instruments?.[`raft_snapshots_${verb}_total`](1);
        this.#publish(`transfer-${outcome}`, transfer);
      },
    };
  }

  #publish(
    type: "transfer-started" | "transfer-finished" | "transfer-failed",
    transfer: SnapshotTransfer,
  ): void {
    const channel = channels["waggle:raft:snapshot"];
    if (channel.hasSubscribers) {
      channel.publish({ node: this.#node, type, transfer: { ...transfer } });
    }
  }
}
