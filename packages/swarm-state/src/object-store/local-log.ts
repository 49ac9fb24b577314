import type { Log, StoreMachine } from "./store.ts";

/** A log for one store that is kept nowhere, for tests: `store.connect(createLocalLog(store))`. */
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
