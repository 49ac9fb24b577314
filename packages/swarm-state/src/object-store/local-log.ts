import type { Log, StoreMachine } from "./store.ts";

/**
 * Creates a log for one store, without persistence, for tests:
 * `store.connect(createLocalLog(store))`.
 */
export function createLocalLog(store: StoreMachine & { view(): { readonly index: number } }): Log {
  return {
    async submit(data) {
      await Promise.resolve();
      const index = store.view().index + 1;
      return { index, result: store.apply([{ index, data }])[0] };
    },
    read: () => Promise.resolve(),
  };
}
