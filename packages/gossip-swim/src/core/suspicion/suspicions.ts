import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import { type SuspicionBounds, suspicionBounds, suspicionTimeoutMs } from "./timeout.ts";

interface Suspicion {
  readonly bounds: SuspicionBounds;
  /** Names of the accusers. The first one does not count as a confirmation. */
  readonly accusers: Set<string>;
  readonly startedMs: number;
  /** Extra time because this node was stalled. */
  graceMs: number;
  /** Multiplier of all timeouts of this suspicion. It never decreases. */
  slowdown: number;
  confirmations: number;
  /** Earliest time to declare the suspect dead. Set when it acks a ping. */
  notBeforeMs: number;
  /** Time of the last ping before the verdict. */
  pingedMs: number | undefined;
  generation: number;
}

/** What to do when the timer of a suspicion fires. */
export type SuspicionAction = "nothing" | "ping" | "declare";

/** The running suspicions, with one timer per suspect. */
export class Suspicions {
  readonly #ctx: Context;
  readonly #bySlot = new Map<Slot, Suspicion>();
  #lastGeneration = 0;

  constructor(ctx: Context) {
    this.#ctx = ctx;
  }

  get size(): number {
    return this.#bySlot.size;
  }

  /** Starts or restarts a suspicion. `by` is empty if the accuser is unknown. */
  start(slot: Slot, by: string): void {
    const { config, roster, nowMs } = this.#ctx;
    this.#bySlot.set(slot, {
      bounds: suspicionBounds(roster.activeCount, config),
      accusers: new Set(by === "" ? [] : [by]),
      startedMs: nowMs,
      graceMs: 0,
      slowdown: this.#ctx.slowdownWith(slot),
      confirmations: 0,
      notBeforeMs: 0,
      pingedMs: undefined,
      generation: 0,
    });
    this.#schedule(slot);
  }

  /**
   * Adds an accuser. Returns true if it is new and still counts: then the time to refute is
   * shorter, and the message is worth forwarding.
   */
  confirm(slot: Slot, by: string): boolean {
    const suspicion = this.#bySlot.get(slot);
    if (suspicion === undefined || by === "" || suspicion.accusers.has(by)) return false;
    const counts = suspicion.confirmations < suspicion.bounds.confirmationsMax;
    // Further confirmations no longer shorten the timeout. This node's own is still recorded,
    // because only accusers may declare the suspect dead without an extra delay.
    if (!counts && by !== this.#ctx.localName) return false;
    suspicion.accusers.add(by);
    if (counts) suspicion.confirmations += 1;
    this.#schedule(slot);
    return counts;
  }

  /** Records that the suspect acknowledged a ping, so its refutation must be on the way. */
  answered(slot: Slot): void {
    const suspicion = this.#bySlot.get(slot);
    if (suspicion === undefined || !this.#ctx.config.lastPing) return;
    suspicion.notBeforeMs = this.#ctx.nowMs + suspicion.slowdown * this.#ctx.config.probeIntervalMs;
    suspicion.pingedMs = undefined;
    this.#schedule(slot);
  }

  /** Ends a suspicion and returns its last description; see `about`. */
  stop(slot: Slot): ReturnType<Suspicions["about"]> {
    const about = this.about(slot);
    this.#bySlot.delete(slot);
    return about;
  }

  /** Handles a timer. */
  fire(slot: Slot, generation: number): SuspicionAction {
    const suspicion = this.#bySlot.get(slot);
    if (suspicion?.generation !== generation) return "nothing";
    if (this.#ctx.slowdown > suspicion.slowdown) {
      suspicion.slowdown = this.#ctx.slowdown;
      this.#schedule(slot);
      return "nothing";
    }
    if (!this.#ctx.config.lastPing || suspicion.pingedMs !== undefined) return "declare";
    suspicion.pingedMs = this.#ctx.nowMs;
    this.#schedule(slot);
    return "ping";
  }

  /** Returns the accusers and start of a suspicion; undefined if the member is not suspected. */
  about(
    slot: Slot,
  ): { readonly accusers: readonly string[]; readonly startedMs: number } | undefined {
    const suspicion = this.#bySlot.get(slot);
    return suspicion && { accusers: [...suspicion.accusers], startedMs: suspicion.startedMs };
  }

  /** The suspects whose only accuser is this node. */
  *unconfirmed(): Iterable<Slot> {
    for (const [slot, { accusers }] of this.#bySlot) {
      if (accusers.size === 1 && accusers.has(this.#ctx.localName)) yield slot;
    }
  }

  /**
   * Gives every suspect more time after a stall of this node, which may have missed a refutation.
   */
  prolong(byMs: number): void {
    const { nowMs } = this.#ctx;
    for (const [slot, suspicion] of this.#bySlot) {
      suspicion.graceMs = Math.min(nowMs - suspicion.startedMs, suspicion.graceMs + byMs);
      suspicion.pingedMs = undefined;
      this.#schedule(slot);
    }
  }

  #schedule(slot: Slot): void {
    const suspicion = this.#bySlot.get(slot);
    if (suspicion === undefined) return;
    const { config, localName, nowMs } = this.#ctx;
    const { bounds, notBeforeMs, accusers, confirmations, pingedMs, slowdown } = suspicion;
    const begunMs = suspicion.startedMs + suspicion.graceMs;
    let dueMs = Math.max(
      begunMs + slowdown * suspicionTimeoutMs(bounds, confirmations),
      notBeforeMs,
    );
    if (config.lastPing) {
      // A node that is not an accuser waits one more probe interval, so that an accuser normally
      // declares the death first.
      if (!accusers.has(localName)) dueMs += slowdown * config.probeIntervalMs;
      if (pingedMs === undefined) dueMs -= slowdown * config.probeTimeoutMs;
      else dueMs = Math.max(dueMs, pingedMs + slowdown * config.probeTimeoutMs);
    }
    suspicion.generation = this.#lastGeneration += 1;
    this.#ctx.schedule({ kind: "suspicion", slot, turn: suspicion.generation }, dueMs - nowMs);
  }
}
