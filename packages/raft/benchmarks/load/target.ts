/**
 * A connection that carries many requests at a time. `done` is told whether the request succeeded.
 */
export interface Target {
  put(key: Uint8Array, value: Uint8Array, done: (succeeded: boolean) => void): void;
  /** A linearizable read. */
  get(key: Uint8Array, done: (succeeded: boolean) => void): void;
}

/** A connection that can also watch. */
export interface WatchingTarget extends Target {
  /** Resolves when the watch is in place. Only one write of the key may be under way at a time. */
  watch(key: Uint8Array, onChange: () => void): Promise<void>;
}
