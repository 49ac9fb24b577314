import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import { batchPacketsMax, batchPacketsPerTurnMax } from "../../limits.ts";
import { RoundTimer } from "../round.ts";
import { packBatch } from "./packets.ts";

/** Time between two parts of a delivery, in which the distributor does other work. */
const PAUSE_MS = 20;

interface Delivery {
  readonly packets: readonly Uint8Array[];
  readonly receivers: Slot[];
}

/**
 * The distributor role: collects membership updates and sends them in batches, once to each member.
 */
export class BatchDistributor {
  readonly #ctx: Context;
  readonly #round: RoundTimer;
  #delivery: Delivery | undefined;
  #deliveredMs = -Infinity;
  #dueMs = Infinity;

  constructor(ctx: Context) {
    this.#ctx = ctx;
    this.#round = new RoundTimer(ctx, "batch");
  }

  /**
   * Schedules the next batch; called after every input. After an idle period, the batch is sent
   * immediately.
   */
  wake(): void {
    const { size, lowPrioritySize } = this.#ctx.batched.collected;
    if (size === 0 || this.#delivery !== undefined) return;
    const { config, nowMs, intervalFactor, intervalScale } = this.#ctx;
    // Each batch costs a packet for each member, so joins wait for longer in a larger cluster.
    const forJoins = (config.joinGossipRounds ?? 1) * Math.max(1, intervalScale / 2);
    const intervals = size > lowPrioritySize ? 1 : forJoins;
    const gapMs = config.gossipIntervalMs * Math.max(intervals, intervalFactor);
    const dueMs = Math.max(nowMs, this.#deliveredMs + gapMs);
    if (dueMs >= this.#dueMs) return;
    this.#dueMs = dueMs;
    this.#round.set(dueMs - nowMs);
  }

  onTimer(generation: number): void {
    if (!this.#round.isDue(generation)) return;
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
  }

  #nextDelivery(): Delivery {
    const { roster } = this.#ctx;
    const packets: Uint8Array[] = [];
    while (this.#ctx.batched.collected.size > 0 && packets.length < batchPacketsMax) {
      packets.push(packBatch(this.#ctx, this.#ctx.batched.collected));
    }
    const receivers: Slot[] = [];
    roster.each((slot) => {
      if (slot !== roster.self) receivers.push(slot);
    });
    return { packets, receivers };
  }
}
