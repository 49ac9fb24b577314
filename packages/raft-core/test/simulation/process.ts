import type { World } from "./world.ts";

/**
 * The process of a member: it dies, and it may stall and then continue with all that came
 * meanwhile.
 */
export class Process {
  readonly #world: Pick<World, "schedule">;
  /** Tells what was begun in an earlier life. */
  #life = 0;
  /** What waits for the end of a pause; undefined while it runs. */
  #held: (() => void)[] | undefined = undefined;

  constructor(world: Pick<World, "schedule">) {
    this.#world = world;
  }

  get isPaused(): boolean {
    return this.#held !== undefined;
  }

  /** All that it was to do is lost. */
  die(): void {
    this.#life += 1;
    this.#held = undefined;
  }

  pause(forMs: number): void {
    this.#held = [];
    this.#inThisLife(forMs, () => {
      this.resume();
    });
  }

  resume(): void {
    const held = this.#held;
    const life = this.#life;
    this.#held = undefined;
    // It may die of one of them.
    for (const run of held ?? []) if (this.#life === life) run();
  }

  /** Does it now, or after the pause. */
  whenAwake(run: () => void): void {
    if (this.#held !== undefined) this.#held.push(run);
    else run();
  }

  /** Does it after a delay and a pause. */
  later(delayMs: number, run: () => void): void {
    this.#inThisLife(delayMs, () => {
      this.whenAwake(run);
    });
  }

  #inThisLife(delayMs: number, run: () => void): void {
    const life = this.#life;
    this.#world.schedule(delayMs, () => {
      if (this.#life === life) run();
    });
  }
}
