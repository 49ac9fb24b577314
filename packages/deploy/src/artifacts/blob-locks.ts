/**
 * Lets one source at a time read and upload a blob. The next one then finds the blob on the
 * manager, or uploads it if the first has failed.
 */
export class BlobLocks {
  /** Each promise resolves when its key is released. */
  readonly #held = new Map<string, Promise<void>>();

  /**
   * Runs `work` when all keys are free, and holds them until it ends or releases them. A caller
   * holds no key while it waits, so calls that are not nested cannot deadlock.
   */
  async hold<T>(
    keys: readonly string[],
    work: (release: (key: string) => void) => Promise<T>,
  ): Promise<T> {
    for (let busy; (busy = keys.find((key) => this.#held.has(key))) !== undefined;) {
      await this.#held.get(busy);
    }
    const own = new Map<string, () => void>();
    for (const key of new Set(keys)) {
      this.#held.set(key, new Promise((resolve) => own.set(key, resolve)));
    }
    const release = (key: string): void => {
      own.get(key)?.();
      if (own.delete(key)) this.#held.delete(key);
    };
    try {
      return await work(release);
    } finally {
      for (const key of keys) release(key);
    }
  }
}
