import type { NodeId } from "@waggle/raft-core";

/**
 * An ordered, reliable stream of frames between two authenticated members. Connections of
 * `@waggle/transport` fit.
 */
export interface PeerConnection {
  readonly protocol: string;
  /** Queues one frame. Await it for back-pressure. */
  send(frame: Uint8Array): Promise<void>;
  /** Received frames. Ends when the connection closes, throws when it breaks. */
  readonly frames: AsyncIterable<Uint8Array>;
  /** Sends queued frames, then closes. */
  close(): Promise<void>;
  /** Closes immediately and drops queued frames. */
  destroy(): void;
  /** Resolves when the connection is closed. Never rejects. */
  readonly closed: Promise<unknown>;
  /**
   * Throws unless the other side has proved to be this member. Called for an inbound connection,
   * with the id that it names. Must not be async. Default: the claimed ID is trusted.
   */
  checkMember?(id: NodeId): undefined;
  /**
   * Called on a dialled connection when the peer has answered, with the id of its group if it has
   * one. Must not throw.
   */
  onPeerGroup?(groupId: string | undefined): void;
}

/**
 * The protocol for messages between members: a hello frame, then frames with length-prefixed raftpb
 * messages.
 */
export const RAFT_PROTOCOL = "raft/1";

/** The protocol for the transfer of one snapshot. */
export const SNAPSHOT_PROTOCOL = "raft-snapshot/1";

/** The protocol that carries proposals of `submit` to the leader. */
export const FORWARD_PROTOCOL = "raft-forward/1";

/** The protocol that carries a membership change to the leader. */
export const MEMBERS_PROTOCOL = "raft-members/1";

/** Returns a plain object that delegates to a connection, so that a caller can add hooks. */
export function delegateTo(connection: PeerConnection): PeerConnection {
  const { protocol, frames, closed } = connection;
  return {
    protocol,
    frames,
    closed,
    send: (frame) => connection.send(frame),
    close: () => connection.close(),
    destroy: () => connection.destroy(),
  };
}
