import type { Address } from "../address.ts";

/** Sends packets, best effort. Pass received packets to `handleDatagram`. */
export interface DatagramPort {
  /** Does not wait for delivery. If it throws, the packet counts as lost. */
  send(to: Address, data: Uint8Array): void;
}

/** An ordered stream of frames to one peer. A `Connection` of `@waggle/transport` implements it. */
export interface StreamConnection {
  send(frame: Uint8Array): Promise<void>;
  readonly frames: AsyncIterable<Uint8Array>;
  /** Sends queued frames, then closes. */
  close(): Promise<void>;
  /** Closes immediately and drops queued frames. */
  destroy(): void;
}

/** Opens streams. Pass streams that peers open to `acceptStream`. */
export interface StreamPort {
  dial(to: Address, options: { readonly signal: AbortSignal }): Promise<StreamConnection>;
}

/** Monotonic time and timers, in milliseconds. */
export interface ClockPort {
  now(): number;
  /** Calls `run` once after the delay. Returns a cancel function. */
  setTimer(delayMs: number, run: () => void): () => void;
}
