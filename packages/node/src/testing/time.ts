import { createHash } from "node:crypto";
import { createScheduler } from "@waggle/simkit";
import { NodeError } from "../base/errors.ts";

/** Virtual time after which `settle` gives up. */
const SETTLE_MS = 600_000;

/** Runs code in virtual time: one event, then everything that follows from it without a delay. */
export class VirtualTime {
  readonly #scheduler = createScheduler();
  readonly #loading: Promise<unknown>[] = [];
  readonly #lines: string[] = [];

  /** Milliseconds since the start, without skipped time. */
  get nowMs(): number {
    return this.#scheduler.now();
  }

  /** What the nodes have logged and the hosts have done, each line with its time. */
  get trace(): readonly string[] {
    return this.#lines;
  }

  /** A digest of the run. Identical runs have the same one. */
  digest(): string {
    const text = `${this.#scheduler.eventsRun} ${this.#lines.join("\n")}`;
    return createHash("sha256").update(text).digest("hex");
  }

  record(who: string, what: string): void {
    this.#lines.push(`${(this.nowMs / 1_000).toFixed(3)} ${who}: ${what}`);
  }

  setTimer(delayMs: number, run: () => void): () => void {
    return this.#scheduler.schedule(delayMs, run);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.setTimer(delayMs, resolve));
  }

  /**
   * Awaits real asynchronous work while virtual time stands still. The result arrives as a
   * scheduled event, which keeps the run deterministic.
   */
  waitFor<T>(work: Promise<T>): Promise<T> {
    this.#loading.push(work.catch(() => undefined));
    return this.sleep(0).then(() => work);
  }

  /** Lets this time pass. */
  async advance(ms: number): Promise<void> {
    await this.#until(ms, () => false);
  }

  /**
   * Lets time pass until the promise has settled, and returns its result.
   * @throws NodeError `timeout` after 10 minutes of virtual time.
   */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const markSettled = (): void => void (isSettled = true);
    promise.then(markSettled, markSettled);
    if (await this.#until(SETTLE_MS, () => isSettled)) return promise;
    throw new NodeError("timeout", "the promise did not settle in 10 minutes of virtual time");
  }

  async #until(ms: number, isDone: () => boolean): Promise<boolean> {
    // An event marks the end, so that time stops there and not at the next event.
    const end = { isReached: false };
    const cancel = this.setTimer(ms, () => (end.isReached = true));
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (this.#loading.length > 0) await Promise.all(this.#loading.splice(0));
      else if (end.isReached || isDone()) break;
      else this.#scheduler.step();
    }
    cancel();
    return isDone();
  }
}
