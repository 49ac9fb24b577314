import type { Address } from "@waggle/transport";
import type { Clock } from "../clock.ts";
import { HELLO_TIMEOUT_MS } from "../limits.ts";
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
 * report. Releases before 1.4 send no report, but close a connection for another member id.
 */
export class DialledConnections {
  readonly #clock: Clock;
  /** Open connections whose peer has shown no group id. */
  readonly #unidentified = new Map<PeerConnection, CheckedDial>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the connection to pass to the node. */
  watch(connection: PeerConnection, dial: CheckedDial): PeerConnection {
    let hasAnswered = false;
    const onPeerGroup = (groupId: string | undefined): void => {
      hasAnswered = true;
      cancel();
      if (groupId !== undefined) this.#unidentified.delete(connection);
      dial.onAnswer(groupId);
    };
    const cancel = this.#clock.setTimer(HELLO_TIMEOUT_MS, () => onPeerGroup(undefined));
    this.#unidentified.set(connection, dial);
    void Promise.allSettled([connection.closed]).then(() => {
      cancel();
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
