interface Request {
  readonly prepare: () => Promise<void>;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Prepares changes one by one, then applies all of them together. Under load, many small changes so
 * become one large change, and the state does not change during a computation.
 */
export class ChangeBatcher {
  readonly #commit: () => Promise<void>;
  #queue: Request[] = [];
  #running: Promise<void> | undefined;

  constructor(commit: () => Promise<void>) {
    this.#commit = commit;
  }

  /**
   * Queues `prepare`, and resolves when its changes are applied. Rejects if `prepare` or `commit`
   * does. An error of `prepare` does not affect other requests.
   */
  request(prepare: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ prepare, resolve, reject });
      this.#running ??= this.#run();
    });
  }

  /** Resolves when no request is running or waiting. */
  async idle(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    while (this.#queue.length > 0) {
      const taken: Request[] = [];
      for (const request of this.#queue.splice(0)) {
        try {
          await request.prepare();
          taken.push(request);
        } catch (error) {
          request.reject(error);
        }
      }
      if (taken.length === 0) continue;
      try {
        await this.#commit();
        for (const { resolve } of taken) resolve();
      } catch (error) {
        for (const { reject } of taken) reject(error);
      }
    }
    this.#running = undefined;
  }
}
