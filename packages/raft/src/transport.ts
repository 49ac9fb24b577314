import type { NodeId } from "@waggle/raft-core";
import type { PeerConnection } from "./network/connection.ts";

/**
 * Opens a connection to a peer. Rejects if the peer cannot be reached or the signal aborts. Resolve
 * the peer's address in each call, because it may change.
 */
export type Dial = (
  peer: NodeId,
  protocol: string,
  options: { readonly signal: AbortSignal },
) => Promise<PeerConnection>;

/**
 * Connects a node to its peers. `createPeerTransport` creates one. If your port serves other
 * protocols too, omit `listen` and pass inbound connections to `node.accept`.
 */
export interface RaftTransport {
  readonly dial: Dial;
  /**
   * Starts to accept connections. Called once. If it rejects, the node stops and `createRaftNode`
   * rejects with the same error.
   */
  listen?(onConnection: (connection: PeerConnection) => void): Promise<void>;
  /**
   * Called before `listen` with the id of the node's group, or undefined while it has none, and
   * again when it gets one. Not called if the store has no methods for metadata. Must not throw.
   */
  setGroupId?(groupId: string | undefined): void;
  /**
   * Stops accepting connections. Called once when the node stops. The node closes its existing
   * connections itself.
   */
  close?(): Promise<void>;
}
