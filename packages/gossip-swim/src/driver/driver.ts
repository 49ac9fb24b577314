import type { Address } from "../address.ts";
import type { SuspicionRecord } from "../core/members/suspicion-history.ts";
import type { MemberEvent } from "../events.ts";
import type { Member } from "../member.ts";
import type { BroadcastOptions, SwimCounts } from "../swim.ts";
import type { StreamConnection } from "./ports.ts";

/** Counters of a driver since its start. */
export interface SwimDriverCounts extends SwimCounts {
  readonly packetsSent: number;
  readonly packetsReceived: number;
  /** Packets that the datagram port failed to send. */
  readonly sendErrors: number;
}

/** Lifecycle state of a driver. `left`: between `leave` and `stop`. */
export type SwimDriverStatus = "new" | "running" | "left" | "stopped";

/** Options to cancel a call. */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

/**
 * A running cluster member. Call `start` after creation. At the end, call `leave` (so that the
 * others learn it at once), then `stop`.
 */
export interface SwimDriver extends Disposable {
  readonly name: string;
  /** Maximum bytes of a `request` and of its response. */
  readonly requestBytesMax: number;
  /**
   * Starts the member. It is a cluster of one until it joins others or others join it. Call it
   * once.
   */
  start(): void;
  /**
   * Exchanges states with each address and returns how many answered. A host name stands for all
   * its IP addresses; the local address is skipped. Addresses that did not respond, and names that
   * could not be resolved, are retried in the background. A text is `"host:port"`, `"[ipv6]:port"`,
   * or a host alone, which gets this member's port.
   * @throws SwimError `no-peers` if none answered (the message has the reasons),
   *   `invalid-argument`, `aborted`, `not-running`
   */
  join(seeds: readonly (Address | string)[], options?: CallOptions): Promise<number>;
  /**
   * Returns snapshots of all known members, the local one first. Includes dead and left ones until
   * they are forgotten.
   */
  members(): Member[];
  member(name: string): Member | undefined;
  /**
   * Describes the current or last suspicion of a member: who suspected it, who confirmed, and how
   * it ended.
   */
  explain(name: string): SuspicionRecord | undefined;
  status(): SwimDriverStatus;
  /** Subscribes to changes of other members, in order. Returns an unsubscribe function. */
  subscribe(listener: (event: MemberEvent) => void): () => void;
  /** Subscribes to application messages from other members. Returns an unsubscribe function. */
  subscribeMessages(listener: (payload: Uint8Array) => void): () => void;
  /**
   * Probes a member immediately, for example because a connection to it broke. Returns true if a
   * probe is in flight.
   */
  probeNow(name: string): boolean;
  /**
   * Suspects a member immediately, because its process is known to be gone. Returns false if it is
   * not alive in this node's view.
   */
  suspectNow(name: string): boolean;
  /**
   * Announces a new meta or address of this node.
   * @throws SwimError `invalid-argument`, `not-running`
   */
  update(changes: { readonly meta?: Uint8Array; readonly address?: Address }): void;
  /**
   * Broadcasts 1 to 1 024 bytes to all members by gossip, best effort. A message replaces a queued
   * one with the same key. Forwarded messages (`isPassedOn`) are sent after this node's own.
   * @throws SwimError `invalid-argument`, `not-running`
   */
  broadcast(payload: Uint8Array, options?: BroadcastOptions): void;
  /**
   * Sends bytes to one member: in a packet, or over a stream if `reliable`. Returns false if the
   * member is unknown or too many streams are open.
   * @throws SwimError `invalid-argument`, `not-running`
   */
  sendTo(name: string, payload: Uint8Array, options?: { readonly reliable?: boolean }): boolean;
  /**
   * Sends a request to another node of this package, which answers it with `serve`. `kind` is 16 to
   * 255; tables use 16 and 17. Resolves to undefined if no response came or the member does not run
   * this package.
   * @throws SwimError `invalid-argument`, `not-running`
   */
  request(name: string, kind: number, body: Uint8Array): Promise<Uint8Array | undefined>;
  /**
   * Registers a handler for requests of one kind. The handler returns undefined to refuse a
   * request. Returns an unregister function.
   * @throws SwimError `invalid-argument` if the kind is out of range or already has a handler
   */
  serve(kind: number, answer: (body: Uint8Array) => Uint8Array | undefined): () => void;
  /**
   * Leaves the cluster. Resolves when the message was broadcast often enough, after
   * `leaveTimeoutMs` at the latest. Call `stop` afterwards.
   * @throws SwimError `aborted` (the broadcast continues), `not-running`
   */
  leave(options?: CallOptions): Promise<void>;
  /**
   * Ends all timers and streams without notice to other members. Idempotent. The caller closes the
   * ports.
   */
  stop(): void;
  /** Handles a received packet. Ignored before `start` and after `stop`. */
  handleDatagram(from: Address, data: Uint8Array): void;
  /**
   * Handles a stream that a peer opened. Drops it if the driver is not running or serves too many
   * streams.
   */
  acceptStream(connection: StreamConnection): void;
  counts(): SwimDriverCounts;
}
