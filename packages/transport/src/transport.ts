import type { Address } from "./address.ts";
import type { TransportError } from "./errors.ts";

/**
 * An ordered, reliable stream of frames between two nodes, for one protocol. A frame is delivered
 * completely or not at all.
 */
export interface Connection {
  /** The protocol that the dialer requested, such as `raft/1`. */
  readonly protocol: string;
  readonly remote: Address;
  /**
   * The ID of the key with which the peer authenticated; empty if the transport does not
   * authenticate.
   */
  readonly keyId: string;
  /**
   * Queues one frame. Resolves when it was passed to the network, not when it was received. Await
   * it for back-pressure. The transports of this package copy the bytes, so the buffer can be
   * reused immediately.
   * @throws TransportError `frame-too-large`, `closed`, `queue-full`, `invalid-argument`.
   */
  send(frame: Uint8Array): Promise<void>;
  /**
   * Received frames. Ends when the connection closes, throws when it breaks; in both cases after
   * the earlier frames. Only one consumer at a time. You can leave the loop and continue later. If
   * nobody reads the frames, the connection stops reading from the network when its queue is full.
   */
  readonly frames: AsyncIterable<Uint8Array>;
  /**
   * Changes the maximum size of received frames, up to the transport's own limit. For layers that
   * use a small {@link ListenOptions.frameBytesMax} until the peer is authenticated. Transports
   * without such a limit omit it.
   */
  setFrameBytesMax?(frameBytesMax: number): void;
  /** Sends queued frames, then closes. Idempotent. */
  close(): Promise<void>;
  /** Closes immediately and drops queued frames. Idempotent. */
  destroy(reason?: TransportError): void;
  /**
   * Resolves when the connection is closed: to undefined after a graceful close, otherwise to the
   * reason. Never rejects.
   */
  readonly closed: Promise<TransportError | undefined>;
}

/** What a transport tells the one that it wraps. */
export interface LayerOptions {
  /** The caller encrypts and authenticates the data, so they may leave the machine. */
  readonly isSecured?: boolean;
}

export interface DialOptions extends LayerOptions {
  readonly protocol: string;
  /** The ID of the key to authenticate with. Default: the transport's first. */
  readonly keyId?: string;
  readonly signal?: AbortSignal;
}

export interface Listener {
  readonly address: Address;
  close(): Promise<void>;
}

export interface ListenOptions extends LayerOptions {
  /** With port 0, the system chooses a port. */
  readonly address: Address;
  /**
   * Maximum size of frames on a new connection in bytes, until `setFrameBytesMax` increases it.
   * Limits the memory that an unauthenticated peer can use. Default: the transport's limit. Ignored
   * by transports without `setFrameBytesMax`.
   */
  readonly frameBytesMax?: number;
  /**
   * Called for each connection after its handshake. If it throws or rejects, only that connection
   * is closed.
   */
  readonly onConnection: (connection: Connection) => void;
}

/** A received datagram. */
export interface Datagram {
  readonly from: Address;
  readonly data: Uint8Array;
}

/**
 * Sends and receives packets, best effort: they may be lost, repeated or reordered, but not
 * modified.
 */
export interface DatagramSocket {
  readonly address: Address;
  /** Does not wait for delivery. @throws TransportError `datagram-too-large`, `closed`. */
  send(to: Address, data: Uint8Array): void;
  close(): Promise<void>;
}

export interface BindOptions extends LayerOptions {
  readonly address: Address;
  readonly onDatagram: (datagram: Datagram) => void;
}

/** Streams and datagrams of one node. */
export interface Transport {
  dial(to: Address, options: DialOptions): Promise<Connection>;
  listen(options: ListenOptions): Promise<Listener>;
  bind(options: BindOptions): Promise<DatagramSocket>;
  /** Closes all listeners, sockets and connections of this transport. */
  close(): Promise<void>;
}
