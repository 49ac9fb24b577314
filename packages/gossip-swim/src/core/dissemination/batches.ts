import type { RumourMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import { batchPacketsMax, batchPacketsPerTurnMax } from "../../limits.ts";
import { Round } from "../round.ts";
import { packBatch, sendParts, sendQueued } from "./packets.ts";
import { BroadcastQueue } from "./queue.ts";

/** Time between two parts of a delivery, in which the distributor does other work. */
const PAUSE_MS = 20;
/** Probe intervals for which a member waits for its news in a batch. */
const WAIT_INTERVALS = 2;
/** How often a member repeats news of a batch for members that may have missed it. */
const REPEATS = 3;

interface Delivery {
  readonly packets: readonly Uint8Array[];
  readonly receivers: Slot[];
}

/**
 * Spreads the news of a large cluster through one member, the distributor. It collects them, and sends each batch once to
 * each member. News that do not arrive in a batch spread by gossip, so a failed distributor only delays them.
 */
export class Batches {
  readonly #ctx: Context;
  /** On the distributor: the news for the next batch. */
  readonly #collected = new BroadcastQueue();
  readonly #round: Round;
  #delivery: Delivery | undefined;
  #deliveredMs = -Infinity;
  #dueMs = Infinity;
  /** On other members: the news that the distributor should send, by member name. */
  readonly #handedOver = new Map<string, { readonly part: Uint8Array; readonly untilMs: number }>();
  /** The news of batches, until the next member on the ring is known to have them. */
  #received = new BroadcastQueue();

  constructor(ctx: Context) {
    this.#ctx = ctx;
    this.#round = new Round(ctx, "batch");
  }

  /** The first of the application's distributors that is alive. A small cluster has none. */
  get distributor(): Slot | undefined {
    const { roster, hooks, isLarge } = this.#ctx;
    if (!isLarge) return undefined;
    for (const name of hooks.distributors?.() ?? []) {
      const slot = roster.find(name);
      if (slot !== undefined && roster.isAlive(slot)) return slot;
    }
    return undefined;
  }

  /** Takes news for the next batch, if this node is the distributor. */
  collect(name: string, part: Uint8Array, isPatient: boolean): boolean {
    if (this.distributor !== this.#ctx.roster.self) return false;
    this.#collected.put(name, part, isPatient);
    this.#schedule();
    return true;
  }

  /** Returns the removed message. */
  remove(name: string): Uint8Array | undefined {
    const part = this.#handedOver.get(name)?.part;
    this.#handedOver.delete(name);
    this.#received.remove(name);
    return part ?? this.#collected.remove(name);
  }

  /** Sends the queued news about a member to the distributor, instead of gossiping it. For news that begin at this node. */
  handOver(name: string): void {
    const { rumours, roster, config, nowMs, slowdown, stretch } = this.#ctx;
    const { distributor } = this;
    if (distributor === undefined || distributor === roster.self) return;
    const part = rumours.remove(name);
    if (part === undefined) return;
    const waitMs = WAIT_INTERVALS * config.probeIntervalMs * Math.max(slowdown, stretch);
    this.#handedOver.set(name, { part, untilMs: nowMs + waitMs });
    this.#ctx.schedule({ kind: "batch-missing" }, waitMs);
    sendParts(this.#ctx, roster.addressOf(distributor), [part]);
  }

  /** Gossips the news that the distributor has not sent in time. */
  takeBack(dueMs: number): void {
    for (const [name, { part, untilMs }] of this.#handedOver) {
      if (untilMs > dueMs) continue;
      this.#handedOver.delete(name);
      this.#ctx.rumours.put(name, part);
    }
  }

  /** Call it when a message of a batch was handled. All members get it, so it needs no gossip, unless this node knows better. */
  received(message: Exclude<RumourMessage, { type: "suspect" }>): void {
    const { roster, hasLeft } = this.#ctx;
    const { name, incarnation } = message.type === "alive" ? message.announcement : message;
    const slot = roster.find(name);
    if (hasLeft || slot === undefined || incarnation !== roster.incarnationOf(slot)) return;
    if (message.type === "alive" && !roster.isAlive(slot)) return;
    const part = this.#ctx.dropNews(name);
    if (part !== undefined) this.#received.put(name, part);
  }

  /** Repeats the last batches for a member whose view differs. What is news to it spreads from there by gossip. */
  repeatFor(slot: Slot): void {
    const to = this.#ctx.roster.addressOf(slot);
    let left = this.#received.size;
    for (let packets = 0; left > 0 && packets < batchPacketsMax; packets += 1)
      left -= sendQueued(this.#ctx, to, this.#received, REPEATS);
  }

  /** Call it when the next member on the ring has the same view. */
  forgetReceived(): void {
    if (this.#received.size > 0) this.#received = new BroadcastQueue();
  }

  onTimer(turn: number): void {
    if (!this.#round.isDue(turn)) return;
    const { roster, nowMs } = this.#ctx;
    const { packets, receivers } = (this.#delivery ??= this.#nextDelivery());
    for (const slot of receivers.splice(0, batchPacketsPerTurnMax / packets.length)) {
      if (!roster.isActive(slot)) continue;
      const to = roster.addressOf(slot);
      for (const bytes of packets) this.#ctx.emit({ type: "send-packet", to, bytes });
    }
    if (receivers.length > 0) {
      this.#round.set(PAUSE_MS);
      return;
    }
    this.#delivery = undefined;
    this.#deliveredMs = nowMs;
    this.#dueMs = Infinity;
    this.#schedule();
  }

  #nextDelivery(): Delivery {
    const { roster } = this.#ctx;
    const packets: Uint8Array[] = [];
    while (this.#collected.size > 0 && packets.length < batchPacketsMax)
      packets.push(packBatch(this.#ctx, this.#collected));
    const receivers: Slot[] = [];
    roster.each((slot) => {
      if (slot !== roster.self) receivers.push(slot);
    });
    return { packets, receivers };
  }

  /** After a quiet time, a batch leaves at once. */
  #schedule(): void {
    const { config, nowMs, slowdown, stretch } = this.#ctx;
    const { size, patientSize } = this.#collected;
    if (size === 0 || this.#delivery !== undefined) return;
    const intervals = size > patientSize ? 1 : (config.joinGossipRounds ?? 1);
    const gapMs = config.gossipIntervalMs * Math.max(intervals, slowdown, stretch);
    const dueMs = Math.max(nowMs, this.#deliveredMs + gapMs);
    if (dueMs >= this.#dueMs) return;
    this.#dueMs = dueMs;
    this.#round.set(dueMs - nowMs);
  }
}
