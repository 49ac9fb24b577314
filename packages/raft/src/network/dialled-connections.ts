import type { Address } from "@waggle/transport";
import type { Clock } from "../clock.ts";
import { HELLO_TIMEOUT_MS } from "../limits.ts";
import type { PeerConnection } from "./connection.ts";

/** A dial of `raft/1`, and the handlers for its result. */
export interface CheckedDial {
  readonly peer: number;
  readonly address: Address;
  readonly onAnswer: (groupId: string | undefined) => void;
  readonly onFailure: () => void;
}

/**
 * Finds out who is at the other end of dialled `raft/1` connections. A peer answers with its
 * report. Releases before 1.4 send none, but close a connection that is for another member id.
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
    const { protocol, frames, closed } = connection;
    let hasAnswered = false;
    const onPeerGroup = (groupId: string | undefined): void => {
      hasAnswered = true;
      cancel();
      if (groupId !== undefined) this.#unidentified.delete(connection);
      dial.onAnswer(groupId);
    };
    const cancel = this.#clock.setTimer(HELLO_TIMEOUT_MS, () => onPeerGroup(undefined));
    this.#unidentified.set(connection, dial);
    void Promise.allSettled([closed]).then(() => {
      cancel();
      this.#unidentified.delete(connection);
      if (!hasAnswered) dial.onFailure();
    });
    return {
      protocol,
      frames,
      closed,
      send: (frame) => connection.send(frame),
      close: () => connection.close(),
      destroy: () => connection.destroy(),
      onPeerGroup,
    };
  }

  /** Closes the connections on which a stranger may stand in for a member that has moved. */
  closeOutdated(isOutdated: (dial: CheckedDial) => boolean): void {
    for (const [connection, dial] of this.#unidentified) if (isOutdated(dial)) connection.destroy();
  }
}
