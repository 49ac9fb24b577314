/** Prints each step with its duration, and the total time. */
export class Narrator {
  readonly #out: (text: string) => void;
  readonly #startedAt = performance.now();

  constructor(out: (text: string) => void) {
    this.#out = out;
  }

  say(...lines: readonly string[]): void {
    this.#out(`${lines.join("\n")}\n`);
  }

  /** Prints the text, runs `work`, and prints the time that it took. */
  async step<T>(text: string, work: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    this.#out(`\n${text} … `);
    try {
      const result = await work();
      this.#out(`${secondsSince(startedAt)}\n`);
      return result;
    } catch (error) {
      this.#out("\n");
      throw error;
    }
  }

  end(): void {
    this.#out(`\nDone in ${secondsSince(this.#startedAt)}. Nothing was left behind.\n`);
  }
}

function secondsSince(startedAt: number): string {
  return `${((performance.now() - startedAt) / 1000).toFixed(1)} s`;
}
