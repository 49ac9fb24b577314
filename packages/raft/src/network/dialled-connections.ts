import type { Address } from "@waggle/transport";
import { delegateTo, type PeerConnection } from "./connection.ts";

/** A dial of `raft/1`, and the handlers for its result. */
export interface CheckedDial {
  readonly peer: number;
  readonly address: Address;
  readonly onAnswer: (groupId: string | undefined) => void;
  readonly onFailure: () => void;
}

/**
 * Identifies the group of the peer on each dialled `raft/1` connection, from the peer's status
 * report.
 */
export class DialledConnections {
  /** Open connections whose peer has shown no group id. */
  readonly #unidentified = new Map<PeerConnection, CheckedDial>();

  /** Returns the connection to pass to the node. */
  watch(connection: PeerConnection, dial: CheckedDial): PeerConnection {
    let hasAnswered = false;
    const onPeerGroup = (groupId: string | undefined): void => {
      hasAnswered = true;
      if (groupId !== undefined) this.#unidentified.delete(connection);
      dial.onAnswer(groupId);
    };
    this.#unidentified.set(connection, dial);
    void Promise.allSettled([connection.closed]).then(() => {
      this.#unidentified.delete(connection);
      if (!hasAnswered) dial.onFailure();
    });
    return { ...delegateTo(connection), onPeerGroup };
  }

  /** Closes the unidentified connections to outdated addresses, where another group may listen. */
  closeOutdated(isOutdated: (dial: CheckedDial) => boolean): void {
    for (const [connection, dial] of this.#unidentified) if (isOutdated(dial)) connection.destroy();
  }
}
