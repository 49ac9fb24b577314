import type { SwimConfig } from "../config.ts";
import type { Timer } from "./effects.ts";
import type { Slot } from "./members/directory.ts";

/** Half-life of the CPU pressure, in probe intervals. */
const HALF_LIFE_INTERVALS = 10;
/** Maximum pressure that one late timer adds, so that a single stall causes no slowdown. */
const LATE_TIMER_MAX = 1.5;
/** Pressure added by refutations, at most once per probe interval. */
const REFUTATION = 1 / 3;

/**
 * The `extensions` value with which a member announces that it is CPU-starved. It does so after a
 * stall or a suspicion during a slowdown.
 */
export const SLOW = 2;

/**
 * Detects CPU starvation: on this node from late timers, and on other nodes from refuted
 * suspicions. Both raise a pressure score that decays over time.
 */
export class CpuPressure {
  /** Number of stalls of this process. */
  stalls = 0;
  readonly #config: SwimConfig;
  #pressure = 0;
  #pressureAtMs = 0;
  /** Timers that were due before this time are late for a reason that is counted already. */
  #noticedMs = -Infinity;
  #refutedMs = -Infinity;
  /** The members whose last ack reported a slowdown. */
  readonly #acked = new Map<Slot, { readonly slowdown: number; readonly atMs: number }>();

  constructor(config: SwimConfig) {
    this.#config = config;
  }

  /**
   * Returns the integer multiplier for intervals and timeouts. It is 1 unless the CPU is
   * overloaded.
   */
  slowdown(nowMs: number): number {
    return this.#pressure < 2 ? 1 : Math.max(1, Math.floor(this.#add(0, nowMs)));
  }

  /** Returns the slowdown reported in a member's last ack. It decays like the local slowdown. */
  slowdownOf(slot: Slot, nowMs: number): number {
    const acked = this.#acked.get(slot);
    return acked === undefined ? 1 : Math.ceil(this.#decay(acked.slowdown, nowMs - acked.atMs));
  }

  noticeAck(slot: Slot, slowdown: number, atMs: number): void {
    if (slowdown <= 1) this.#acked.delete(slot);
    else {
      this.#acked.set(slot, { slowdown: Math.min(slowdown, this.#config.healthFactorMax), atMs });
    }
  }

  /**
   * Whether the pressure has decayed, which takes about 40 probe intervals after severe CPU
   * starvation.
   */
  isCalm(nowMs: number): boolean {
    return this.#add(0, nowMs) < 0.5;
  }

  isLate(timer: Timer, nowMs: number): boolean {
    return nowMs - timer.dueMs > this.#config.stallMs / 4;
  }

  /** Counts a late timer. Returns true if it is the first to show a stall. */
  noticeLate({ dueMs }: Timer, nowMs: number): boolean {
    if (dueMs <= this.#noticedMs) return false;
    const share = (nowMs - dueMs) / this.#config.stallMs;
    this.#noticedMs = nowMs;
    this.#add(Math.min(share, LATE_TIMER_MAX), nowMs);
    if (share > 1) this.stalls += 1;
    return share > 1;
  }

  noticeRefutation(nowMs: number): void {
    const { stallMs, probeIntervalMs } = this.#config;
    if (stallMs === Infinity || nowMs - this.#refutedMs < probeIntervalMs) return;
    this.#refutedMs = nowMs;
    this.#add(REFUTATION, nowMs);
  }

  #decay(value: number, afterMs: number): number {
    return value / 2 ** (afterMs / (HALF_LIFE_INTERVALS * this.#config.probeIntervalMs));
  }

  #add(amount: number, nowMs: number): number {
    const left = this.#decay(this.#pressure, nowMs - this.#pressureAtMs);
    this.#pressure = Math.min(left + amount, this.#config.healthFactorMax + 0.99);
    this.#pressureAtMs = nowMs;
    return this.#pressure;
  }
}
