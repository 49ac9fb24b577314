import type { Address, Seed } from "./address.ts";
import type { StreamMessage } from "./codec/wire-messages.ts";
import type { SwimConfig } from "./config.ts";
import type { Effect, StreamId, Timer } from "./core/effects.ts";
import type { SuspicionRecord } from "./core/members/suspicion-history.ts";
import type { Member, MemberState } from "./member.ts";

/** Counters since the start, and current sizes. */
export interface SwimCounts {
  /** Packets, messages and parts of messages that could not be decoded. */
  readonly malformed: number;
  /** How often this node detected that its process was stalled. */
  readonly stalls: number;
  /** Messages that wait for broadcast. */
  readonly queued: number;
  /** Suspicions in progress. */
  readonly suspects: number;
  /**
   * Local health: 0 is healthy. The higher, the longer this node waits before it suspects others.
   */
  readonly health: number;
  /** Multiplier applied to intervals and timeouts because of CPU starvation. 1 is normal. */
  readonly slowdown?: number;
  /** Multiplier applied to the probe interval because of the cluster size. See `rareProbesFrom`. */
  readonly stretch: number;
  /** The number of members in each state, including this node. */
  readonly members: Readonly<Record<MemberState, number>>;
}

/** How to broadcast an application message. */
export interface BroadcastOptions {
  /** A later message with the same key replaces this one. Default: no replacement. */
  readonly key?: string | undefined;
  /** Whether the message came from another member, which broadcasts it too. Default false. */
  readonly isPassedOn?: boolean | undefined;
}

/**
 * SWIM membership without I/O. Each input carries the current time of a monotonic clock in
 * milliseconds. After each input, the driver calls {@link SwimCore.drain} and executes the effects.
 * Inputs never throw because of data from other nodes.
 */
export interface SwimCore {
  readonly name: string;
  /** The address at which other members reach this node. */
  readonly address: Address;
  readonly config: SwimConfig;
  /** Starts probing and gossip. Call it once. */
  start(nowMs: number): void;
  handlePacket(from: Address, bytes: Uint8Array, nowMs: number): void;
  /**
   * Handles a message on a stream that a peer opened. Returns the response, or undefined to drop
   * the stream.
   */
  handleStream(request: StreamMessage, nowMs: number): StreamMessage | undefined;
  /**
   * Handles the response on a stream that the core requested. Returns whether the response was
   * useful.
   */
  handleStreamAnswer(streamId: StreamId, answer: StreamMessage, nowMs: number): boolean;
  /** Reports that a stream that the core requested failed. */
  handleStreamFailure(streamId: StreamId, nowMs: number): void;
  /** Handles a scheduled timer. Outdated timers are ignored. */
  handleTimer(timer: Timer, nowMs: number): void;
  /**
   * Whether this is the timeout of a probe that has ended. A driver may cancel it, and saves a
   * wake-up.
   */
  isAnswered(timer: Timer): boolean;
  /**
   * Requests a state exchange with each address except the local one. Returns the streams. The core
   * remembers the seeds, and retries those where no member is known, each time with their current
   * IP addresses.
   * @throws SwimError `invalid-argument`
   */
  join(seeds: readonly Seed[], nowMs: number): StreamId[];
  /**
   * Leaves the cluster. The event `leave-spread` follows when the message was broadcast often
   * enough. The node still answers pings but stops probing. This is final: to come back, create a
   * new core. Further calls do nothing.
   */
  leave(nowMs: number): void;
  /**
   * Announces a new meta or address of this node.
   * @throws SwimError `invalid-argument`
   */
  update(changes: { readonly meta?: Uint8Array; readonly address?: Address }, nowMs: number): void;
  /**
   * Probes a member immediately, for example because a connection to it broke. Returns true if a
   * probe is in flight; false if the member is unknown, local, dead or left, or too many probes are
   * in flight.
   */
  probeNow(name: string, nowMs: number): boolean;
  /**
   * Suspects a member immediately, because its process or host is known to be down. The member can
   * refute as usual. Returns false if it is not alive in this node's view.
   */
  suspectNow(name: string, nowMs: number): boolean;
  /**
   * Broadcasts application bytes to all members by gossip, best effort. A message replaces a queued
   * one with the same key. If the queue is full, the message that was sent most often is dropped.
   * Forwarded messages (`isPassedOn`) are sent after this node's own, and dropped first.
   * @throws SwimError `invalid-argument` if a packet cannot carry the message beside others
   */
  broadcast(payload: Uint8Array, options: BroadcastOptions, nowMs: number): void;
  /**
   * Sends application bytes to one member: in a packet, or over a stream if `reliable`. Returns
   * false, and sends nothing, if the member is unknown or too many streams are open.
   * @throws SwimError `invalid-argument`
   */
  sendTo(
    name: string,
    payload: Uint8Array,
    options: { readonly reliable: boolean; readonly nowMs: number },
  ): boolean;
  /**
   * Sends a request to another node of this package, whose `onExtension` answers it. Returns the
   * stream for the response, or undefined if the member is unknown, does not run this package, or
   * too many streams are open.
   */
  requestExtension(
    name: string,
    request: { readonly kind: number; readonly body: Uint8Array },
    nowMs: number,
  ): StreamId | undefined;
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
  counts(): SwimCounts;
  /** Returns the effects since the last call, in order. */
  drain(): Effect[];
}
