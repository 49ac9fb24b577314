import { orTimeout } from "../helpers/promises.ts";
import type { Catalog } from "./catalog.ts";
import type { LogCall } from "./log-call.ts";
import type { StoreClock } from "./options.ts";
import type { ObjectState } from "./state.ts";

/** How long readers wait for an asynchronous schema to check migrated objects. */
const MIGRATION_WAIT_MS = 5_000;

/** Migrated objects whose asynchronous schema is still running. Readers wait; the log does not. */
export class PendingRows {
  /** Resolves when all currently pending rows are readable. Undefined if none are pending. */
  ended: Promise<void> | undefined;
  readonly #catalog: Catalog;
  readonly #state: ObjectState;
  readonly #clock: StoreClock;

  constructor(catalog: Catalog, state: ObjectState, clock: StoreClock) {
    this.#catalog = catalog;
    this.#state = state;
    this.#clock = clock;
  }

  /**
   * Calls `publish` once the pending rows are ready, preserving the order of calls. Call it after
   * each change.
   */
  whenReady(publish: () => void): void {
    if (this.ended === undefined && this.#catalog.pending.length === 0) {
      publish();
      return;
    }
    const replaced = this.#catalog.pending
      .splice(0)
      .map(async ({ row, ready }) => this.#state.replace(row, await ready));
    const inTime = orTimeout(this.#clock, MIGRATION_WAIT_MS, Promise.all(replaced));
    const ended = Promise.all([this.ended, inTime]).then(() => {
      if (this.ended === ended) this.ended = undefined;
      publish();
    });
    this.ended = ended;
  }

  /** Waits until no rows are pending. Throws StoreError `unavailable`. */
  async wait(call: LogCall): Promise<void> {
    while (this.ended !== undefined) await call.waitForSchema(this.ended);
  }
}
