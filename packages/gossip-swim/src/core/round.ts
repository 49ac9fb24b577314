import type { Context } from "./context.ts";
import type { RoundKind } from "./effects.ts";

/** A recurring timer. Rescheduling it invalidates the previous timer. */
export class RoundTimer {
  readonly #ctx: Context;
  readonly #kind: RoundKind;
  #turn = 0;

  constructor(ctx: Context, kind: RoundKind) {
    this.#ctx = ctx;
    this.#kind = kind;
  }

  set(delayMs: number): void {
    this.#turn += 1;
    this.#ctx.schedule({ kind: this.#kind, turn: this.#turn }, delayMs);
  }

  stop(): void {
    this.#turn += 1;
  }

  isDue(turn: number): boolean {
    return turn === this.#turn;
  }
}
