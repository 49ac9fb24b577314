import type { NodeId } from "@waggle/raft-core";
import type { PeerConnection } from "../network/connection.ts";
import type { RaftTransport } from "../transport.ts";
import type { Random, Scheduler } from "#simkit";
import { TestClusterError } from "./errors.ts";
import { openStream } from "./stream.ts";

/** Behaviour of a simulated network. */
export interface TestNetworkOptions {
  /** Minimum and maximum latency of a frame in milliseconds. Default 0.2 to 2. */
  readonly latencyMs?: readonly [number, number] | undefined;
}

/** One direction between two members. */
type Link = `${number}>${number}`;

interface DialTarget {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly protocol: string;
  /** Whether the dialling process has ended. */
  readonly isOver: () => boolean;
}

/**
 * Ordered streams between members in virtual time. While a direction is cut, frames are held, like
 * TCP retransmissions. They arrive after it is healed, unless the connection was reset.
 */
export class TestNetwork {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #latencyMs: readonly [number, number];
  readonly #listeners = new Map<NodeId, (connection: PeerConnection) => void>();
  /** Number of ended processes per member. Dials of an ended process reach nobody. */
  readonly #resets = new Map<NodeId, number>();
  readonly #cut = new Set<Link>();
  readonly #slow = new Map<Link, readonly [number, number]>();
  readonly #ends = new Map<NodeId, Set<PeerConnection>>();
  readonly #frozen = new Set<NodeId>();
  #healed = new Set<() => void>();

  constructor(scheduler: Scheduler, random: Random, options: TestNetworkOptions) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#latencyMs = options.latencyMs ?? [0.2, 2];
  }

  /** Creates the transport for one process of a member. It stops working after `reset`. */
  transport(id: NodeId): RaftTransport {
    const resets = this.#resets.get(id);
    const isOver = (): boolean => this.#resets.get(id) !== resets;
    let own: ((connection: PeerConnection) => void) | undefined;
    return {
      dial: (peer, protocol, { signal }) =>
        this.#dial({ from: id, to: peer, protocol, isOver }, signal),
      listen: (onConnection) => {
        if (isOver()) return Promise.resolve();
        own = onConnection;
        this.#listeners.set(id, onConnection);
        return Promise.resolve();
      },
      close: () => {
        // The old process may finish closing after the new one already listens.
        if (this.#listeners.get(id) === own) this.#listeners.delete(id);
        return Promise.resolve();
      },
    };
  }

  /** Cuts one direction between two members until `heal`. */
  cut(from: NodeId, to: NodeId): void {
    this.#cut.add(`${from}>${to}`);
  }

  /** Sets the minimum and maximum latency of one direction until `heal`. */
  slow(from: NodeId, to: NodeId, latencyMs: readonly [number, number]): void {
    this.#slow.set(`${from}>${to}`, latencyMs);
  }

  /**
   * Calls `deliver` when a datagram arrives. It is lost if the direction is cut when it is sent or
   * arrives.
   */
  datagram(from: NodeId, to: NodeId, deliver: () => void): void {
    if (this.#isCut(from, to)) return;
    this.#scheduler.schedule(this.#latency(from, to), () => {
      if (!this.#isCut(from, to)) deliver();
    });
  }

  /** Restores all directions and their latencies, and delivers held frames. */
  heal(): void {
    this.#cut.clear();
    this.#slow.clear();
    this.#deliverHeld();
  }

  /** Holds the frames for a member while its process is frozen. `TestMember.freeze` calls it. */
  setFrozen(id: NodeId, isFrozen: boolean): void {
    if (isFrozen) this.#frozen.add(id);
    else if (this.#frozen.delete(id)) this.#scheduler.schedule(0, () => this.#deliverHeld());
  }

  #deliverHeld(): void {
    const waiting = this.#healed;
    this.#healed = new Set();
    for (const run of waiting) run();
  }

  /** Breaks all connections of a member, like the end of its process. */
  reset(id: NodeId): void {
    this.#resets.set(id, (this.#resets.get(id) ?? 0) + 1);
    this.#listeners.delete(id);
    const ends = [...(this.#ends.get(id) ?? [])];
    this.#ends.delete(id);
    for (const end of ends) end.destroy();
  }

  #isCut(from: NodeId, to: NodeId): boolean {
    return this.#cut.has(`${from}>${to}`);
  }

  #latency(from: NodeId, to: NodeId): number {
    return this.#random.range(...(this.#slow.get(`${from}>${to}`) ?? this.#latencyMs));
  }

  /** Calls `run` when a frame that is sent now arrives. */
  #travel(from: NodeId, to: NodeId, run: () => void): void {
    this.#scheduler.schedule(this.#latency(from, to), () => this.#whenOpen(from, to, run));
  }

  #whenOpen(from: NodeId, to: NodeId, run: () => void): void {
    if (!this.#isCut(from, to) && !this.#frozen.has(to)) {
      run();
      return;
    }
    this.#healed.add(() => this.#whenOpen(from, to, run));
  }

  #dial(target: DialTarget, signal: AbortSignal): Promise<PeerConnection> {
    const { from, to, protocol, isOver } = target;
    return new Promise((resolve, reject) => {
      const abort = (): void => {
        reject(new TestClusterError("unreachable", `the dial from ${from} to ${to} was given up`));
      };
      if (signal.aborted) abort();
      signal.addEventListener("abort", abort, { once: true });
      this.#travel(from, to, () => {
        const isHeard = this.#listeners.has(to) && !isOver();
        const answer = isHeard ? this.#connect(from, to, protocol) : undefined;
        this.#travel(to, from, () => {
          signal.removeEventListener("abort", abort);
          if (answer === undefined) {
            reject(new TestClusterError("unreachable", `nobody listens on member ${to}`));
          } else if (signal.aborted) answer.destroy();
          else resolve(answer);
        });
      });
    });
  }

  /** Creates both ends of a connection and passes one to the listener. */
  #connect(from: NodeId, to: NodeId, protocol: string): PeerConnection {
    const travel =
      (sender: NodeId, receiver: NodeId) =>
      (run: () => void): void =>
        this.#travel(sender, receiver, run);
    const [near, far] = openStream(protocol, {
      there: travel(from, to),
      back: travel(to, from),
    });
    this.#own(from, near);
    this.#own(to, far);
    this.#listeners.get(to)?.(far);
    return near;
  }

  #own(id: NodeId, end: PeerConnection): void {
    const ends = this.#ends.getOrInsert(id, new Set()).add(end);
    void end.closed.then(() => ends.delete(end));
  }
}
