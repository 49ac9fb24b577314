/**
 * A member's announcement about itself, as in memberlist's `alive` message and in state exchanges.
 * Immutable and shared.
 */
export interface Announcement {
  readonly name: string;
  /** 32-bit. Only the member itself increases it. */
  readonly incarnation: number;
  /**
   * The address in network byte order, 4 or 16 bytes. Stored and forwarded unchanged: other
   * implementations compare bytes, so the same IPv4 address in the other form would count as a
   * conflict.
   */
  readonly ip: Uint8Array;
  /** 0 means the port that the receiver itself uses. */
  readonly port: number;
  /** Application bytes; may be empty. */
  readonly meta: Uint8Array;
  /**
   * Protocol versions, six bytes: minimum, maximum and current version of memberlist, then of the
   * application.
   */
  readonly versions: Uint8Array;
  /**
   * Extensions beyond memberlist: 1 or more for nodes of this package, 0 for others. 2 means that
   * the node is CPU-starved. Sent as an additional key, which other implementations ignore, and
   * drop when they forward the announcement.
   */
  readonly extensions: number;
}

/** The reply address of a ping. Without it, the response goes to the packet's source. */
export interface PingSource {
  readonly name: string;
  readonly ip: Uint8Array;
  readonly port: number;
}

/**
 * Asks whether `target` is alive. Nodes with other names do not respond. Any node answers an empty
 * name.
 */
export interface PingMessage {
  readonly type: "ping";
  /** 32-bit. Repeated in the ack. */
  readonly sequence: number;
  readonly target: string;
  readonly source: PingSource | undefined;
}

/** Asks a member to ping `target` at this address. The ack has the same sequence number. */
export interface IndirectPingMessage {
  readonly type: "indirect-ping";
  readonly sequence: number;
  readonly target: string;
  readonly ip: Uint8Array;
  readonly port: number;
  /** Whether the relay sends a nack if it gets no ack. */
  readonly wantsNack: boolean;
  readonly source: PingSource | undefined;
}

export interface AckMessage {
  readonly type: "ack";
  readonly sequence: number;
  /** Application bytes; usually empty. */
  readonly payload: Uint8Array;
}

/** A relay got no ack from the target. */
export interface NackMessage {
  readonly type: "nack";
  readonly sequence: number;
}

export interface AliveMessage {
  readonly type: "alive";
  readonly announcement: Announcement;
}

/** `from` suspects `name`. */
export interface SuspectMessage {
  readonly type: "suspect";
  readonly name: string;
  readonly incarnation: number;
  readonly from: string;
}

/** `from` declares `name` dead. If both are the same, the member left gracefully. */
export interface DeadMessage {
  readonly type: "dead";
  readonly name: string;
  readonly incarnation: number;
  readonly from: string;
}

/** An application message. */
export interface UserMessage {
  readonly type: "user";
  readonly payload: Uint8Array;
}

/** Messages about members that spread by gossip. */
export type RumourMessage = AliveMessage | SuspectMessage | DeadMessage;

/** Messages in packets. */
export type PacketMessage =
  | PingMessage
  | IndirectPingMessage
  | AckMessage
  | NackMessage
  | RumourMessage
  | UserMessage;

/** A member in a state exchange. */
export interface StateEntry {
  readonly announcement: Announcement;
  readonly state: "alive" | "suspect" | "dead" | "left";
}

/** The whole state of a node. The response has the same form. */
export interface PushPullMessage {
  readonly type: "push-pull";
  /** Whether this is the first exchange of a joining node. The response repeats it. */
  readonly isJoin: boolean;
  readonly entries: readonly StateEntry[];
  /** Application bytes; may be empty. */
  readonly userState: Uint8Array;
}

/** Why a request on a stream was refused. */
export interface ErrorMessage {
  readonly type: "error";
  readonly message: string;
}

/** A message between nodes of this package, on a stream. `kind` determines the format of `body`. */
export interface ExtensionMessage {
  readonly type: "extension";
  /** 0 to 255. */
  readonly kind: number;
  readonly body: Uint8Array;
}

/** Messages on streams: one request and at most one answer per stream. */
export type StreamMessage =
  | PushPullMessage
  | PingMessage
  | AckMessage
  | UserMessage
  | ErrorMessage
  | ExtensionMessage;
