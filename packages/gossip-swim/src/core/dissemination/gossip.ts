import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import { RoundTimer } from "../round.ts";
import { sendGossip } from "./packets.ts";

/**
 * Gossip rounds: each sends the queued messages to a few members. There are no rounds while the
 * queue is empty or no other member is known.
 */
export class Gossip {
  readonly #ctx: Context;
  readonly #round: RoundTimer;
  /** Rounds start at this offset in every interval, whichever event triggered them. */
  readonly #phaseMs: number;
  /**
   * The number of gossip intervals for which the next round was scheduled; Infinity if none is
   * scheduled.
   */
  #intervals = Infinity;

  constructor(ctx: Context) {
    this.#ctx = ctx;
    this.#round = new RoundTimer(ctx, "gossip");
    this.#phaseMs = ctx.jitter(ctx.config.gossipIntervalMs);
  }

  /** Schedules a gossip round if one is needed. Called after every input. */
  wake(): void {
    const { config, rumours, userMessages, roster } = this.#ctx;
    const queued = rumours.size + userMessages.size;
    const intervals = queued > rumours.lowPrioritySize ? 1 : (config.joinGossipRounds ?? 1);
    if (intervals >= this.#intervals || queued === 0 || roster.size === 1) return;
    this.#intervals = intervals;
    this.#schedule();
  }

  onTimer(generation: number): void {
    if (!this.#round.isDue(generation)) return;
    this.sendRound();
    this.#intervals = Infinity;
    this.wake();
  }

  /** Sends queued messages to `gossipFanout` members now. */
  sendRound(): void {
    const { config, roster, order, nowMs } = this.#ctx;
    const mayHear = (slot: Slot): boolean =>
      (roster.isActive(slot) ||
        (roster.stateOf(slot) === "dead" &&
          nowMs - roster.changedMsOf(slot) <= config.gossipToTheDeadMs)) &&
      this.#ctx.shouldContact(slot);
    const listeners = config.gossipInTurn
      ? order.take(config.gossipFanout, mayHear)
      : order.sample(config.gossipFanout, mayHear);
    for (const listener of listeners) sendGossip(this.#ctx, roster.addressOf(listener));
  }

  #schedule(): void {
    const { config, nowMs, slowdown } = this.#ctx;
    const { gossipIntervalMs: intervalMs } = config;
    const sinceMs = (nowMs - this.#phaseMs + intervalMs) % intervalMs;
    this.#round.set(Math.max(slowdown, this.#intervals) * intervalMs - sinceMs);
  }
}
