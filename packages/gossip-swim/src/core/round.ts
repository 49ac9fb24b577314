import type { Context } from "./context.ts";
import type { RoundKind } from "./effects.ts";

/** A recurring timer. Rescheduling it invalidates the previous timer. */
export class RoundTimer {
  readonly #ctx: Context;
  readonly #kind: RoundKind;
  #generation = 0;

  constructor(ctx: Context, kind: RoundKind) {
    this.#ctx = ctx;
    this.#kind = kind;
  }

  set(delayMs: number): void {
    this.#generation += 1;
    this.#ctx.schedule({ kind: this.#kind, turn: this.#generation }, delayMs);
  }

  stop(): void {
    this.#generation += 1;
  }

  isDue(generation: number): boolean {
    return generation === this.#generation;
  }
}
