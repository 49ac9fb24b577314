/** Counters of the sockets since they were opened. */
export interface SwimSocketsCounts {
  readonly packetsReceived: number;
  readonly packetsSent: number;
  /** Packets that were not sent: the system refused them, or the queue was full. */
  readonly packetsUnsent: number;
  /** Errors that the system reported while receiving packets. */
  readonly receiveErrors: number;
  /** Streams that peers opened. */
  readonly connectionsAccepted: number;
  /** Streams that were dropped immediately because too many were open. */
  readonly connectionsRefused: number;
  /** Streams that were dropped because the inbound buffer limit was exceeded. */
  readonly connectionsTooBusy: number;
  /** How often listening failed and was restarted. */
  readonly listenErrors: number;
}

/** The same counters, writable. */
export type MutableCounts = { -readonly [Name in keyof SwimSocketsCounts]: number };

export function createCounts(): MutableCounts {
  return {
    packetsReceived: 0,
    packetsSent: 0,
    packetsUnsent: 0,
    receiveErrors: 0,
    connectionsAccepted: 0,
    connectionsRefused: 0,
    connectionsTooBusy: 0,
    listenErrors: 0,
  };
}
