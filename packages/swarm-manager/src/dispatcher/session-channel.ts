import type { ProvenKey } from "../authority/node-key.ts";

/** The certificate that an agent presented. */
export interface SessionPeer extends ProvenKey {
  /**
   * Whether it has expired, or its root was replaced. The agent then learns only whether its node
   * was removed.
   */
  readonly isOutdated: boolean;
}

/**
 * An ordered, reliable stream of frames to one agent. A `Connection` of `@waggle/transport`
 * implements it.
 */
export interface SessionChannel {
  readonly remote: { readonly host: string; readonly port: number };
  /**
   * Resolves when the frame was passed to the network, which gives back-pressure. Rejects if the
   * channel is closed.
   */
  send(frame: Uint8Array): Promise<void>;
  /** Ends when the channel closes, throws when it fails. Only one consumer. */
  readonly frames: AsyncIterable<Uint8Array>;
  /** Sends queued frames, then closes. */
  close(): Promise<void>;
  /** Closes immediately. */
  destroy(): void;
  /** Resolves when the channel is closed. Never rejects. */
  readonly closed: Promise<unknown>;
}
