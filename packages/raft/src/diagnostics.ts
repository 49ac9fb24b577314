import type { LogIndex, NodeId } from "@waggle/raft-core";
import type { RaftNodeEvent } from "./events.ts";
import { channel } from "node:diagnostics_channel";

/** A completed write to the store. */
export interface AppendDiagnostics {
  readonly node: NodeId;
  readonly entries: number;
  /** Bytes of entry data. */
  readonly bytes: number;
  /** Whether it was synced. Without a sync, only the commit index changed, which may be lost. */
  readonly sync: boolean;
  /** Time since Raft requested the write. */
  readonly durationMs: number;
}

/** A batch that the state machine has applied. */
export interface ApplyDiagnostics {
  readonly node: NodeId;
  /** Index of the last applied entry. */
  readonly index: LogIndex;
  readonly entries: number;
  /** Bytes of entry data. */
  readonly bytes: number;
  /** Duration of the call of `apply`. */
  readonly durationMs: number;
}

/** A snapshot was taken on this node, or a transfer from or to a peer started or ended. */
export type SnapshotDiagnostics =
  | {
      readonly node: NodeId;
      readonly type: "taken";
      readonly index: LogIndex;
      readonly durationMs: number;
    }
  | {
      readonly node: NodeId;
      readonly type: "transfer-started" | "transfer-finished" | "transfer-failed";
      readonly transfer: SnapshotTransfer;
    };

/**
 * Messages on `node:diagnostics_channel`, by channel name, for tracing without access to the node.
 * `node` identifies the sender. Messages are created only while a channel has subscribers.
 * Subscribers run synchronously; an error in one becomes an uncaught exception, as with all
 * diagnostics channels.
 */
export interface RaftDiagnostics {
  /** All events of `subscribe`. */
  readonly "waggle:raft:event": { readonly node: NodeId; readonly event: RaftNodeEvent };
  readonly "waggle:raft:append": AppendDiagnostics;
  readonly "waggle:raft:apply": ApplyDiagnostics;
  readonly "waggle:raft:snapshot": SnapshotDiagnostics;
}

/** A typed channel. Check `hasSubscribers` before creating a message. */
interface Publisher<Message> {
  readonly hasSubscribers: boolean;
  publish(message: Message): void;
}

/** The channels for publishing. */
export const channels: {
  readonly [Name in keyof RaftDiagnostics]: Publisher<RaftDiagnostics[Name]>;
} = {
  "waggle:raft:event": channel("waggle:raft:event"),
  "waggle:raft:append": channel("waggle:raft:append"),
  "waggle:raft:apply": channel("waggle:raft:apply"),
  "waggle:raft:snapshot": channel("waggle:raft:snapshot"),
};

/** A snapshot transfer in progress. */
export interface SnapshotTransfer {
  readonly direction: "sending" | "receiving";
  readonly peer: NodeId;
  readonly index: LogIndex;
  readonly byteLength: number;
  /** Bytes that are transferred, including those of earlier attempts. */
  readonly doneBytes: number;
}
