/**
 * Local health (Lifeguard): 0 is healthy. It gets worse through missing nacks after a failed probe,
 * accusations by other members, and stalls of this process. The worse it is, the longer this node
 * waits before it suspects others.
 */
export class LocalHealth {
  readonly #scoreMax: number;
  #score = 0;

  constructor(factorMax: number) {
    this.#scoreMax = factorMax - 1;
  }

  get score(): number {
    return this.#score;
  }

  /** Multiplier for timeouts. */
  get factor(): number {
    return this.#score + 1;
  }

  worsen(by = 1): void {
    this.#score = Math.min(this.#scoreMax, this.#score + by);
  }

  improve(): void {
    this.#score = Math.max(0, this.#score - 1);
  }
}
