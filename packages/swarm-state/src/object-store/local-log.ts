import type { Log, StoreMachine } from "./store.ts";

const localLogs = new WeakSet<Log>();

/**
 * Creates a log for one store, without persistence, for tests:
 * `store.connect(createLocalLog(store))`. Its leases keep the process running only while something
 * waits for their expiry.
 */
export function createLocalLog(store: StoreMachine & { view(): { readonly index: number } }): Log {
  const log: Log = {
    async submit(data) {
      await Promise.resolve();
      const index = store.view().index + 1;
      return { index, result: store.apply([{ index, data }])[0] };
    },
    read: () => Promise.resolve(),
  };
  localLogs.add(log);
  return log;
}

export function isLocalLog(log: Log): boolean {
  return localLogs.has(log);
}
